/*
 * The layout of the mapping with the code of usage.c: a marker of 16 bytes, the two entries, the other code, the call
 * that a body's filter allows, the jumps that the runtime writes, and the table.
 */
SECTIONS
{
    . = 0;
    .text : {
        . = 0x10; *(.entry.0clock)
        . = 0x80; *(.entry.1call)
        *(.text .text.*)
        . = 0xbf0; *(.entry.2local)
    }
    ASSERT(. <= 0xc00, "the code overlaps the jumps")
    .forbidden : { *(.data .data.* .bss .bss.* .rodata .rodata.* .got .got.*) }
    ASSERT(SIZEOF(.forbidden) == 0, "the code must not have data")
    usage_table = 0x1000;
    /DISCARD/ : { *(.comment) *(.note*) *(.eh_frame*) }
}
