/* The entry functions are at fixed offsets, followed by the other code. The parasite must not contain data. */
SECTIONS
{
    . = 0;
    .text : {
        *(.entry.0site)
        . = 0x40; *(.entry.1batch)
        . = 0x60; *(.entry.2serve)
        . = 0x80; *(.entry.3listen)
        . = 0xa0; *(.entry.4wake)
        . = 0xc0; *(.entry.5restore)
        . = 0xe0; *(.entry.6trap)
        . = 0x100; *(.entry.7finish)
        . = 0x200; *(.text .text.*)
    }
    .forbidden : { *(.data .data.* .bss .bss.* .rodata .rodata.* .got .got.*) }
    ASSERT(SIZEOF(.forbidden) == 0, "the parasite must not have data")
    /DISCARD/ : { *(.comment) *(.note*) *(.eh_frame*) }
}
