-- Starts each batch script below Fulcrum's proxy, so that the job can change its node (slurm.md in the manual).
--
-- If your site has a job_submit.lua already, write this line at its top:
--     dofile("/usr/share/fulcrum/slurm/job_submit.lua")
-- Then call fulcrum_add_proxy(job_desc) in your own slurm_job_submit.

local proxy = "#!/usr/bin/fulcrum-slurm "

-- Linux reads at most this many bytes of a script's first line.
local max_line_bytes = 255

-- Changes only the first line, so that line numbers stay the same.
function fulcrum_add_proxy(job_desc)
    local script = job_desc.script or ""
    local interpreter, rest = script:match("^#![ \t]*(/[^\n]*)(.*)$")
    if interpreter and script:sub(1, #proxy) ~= proxy and #proxy + #interpreter <= max_line_bytes then
        job_desc.script = proxy .. interpreter .. rest
    end
end

function slurm_job_submit(job_desc, partitions, uid)
    fulcrum_add_proxy(job_desc)
    return slurm.SUCCESS
end

function slurm_job_modify(job_desc, job, partitions, uid)
    return slurm.SUCCESS
end
