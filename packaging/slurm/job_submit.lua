-- Starts each batch script below Fulcrum's proxy, so that the job can change its node (docs/administrators/slurm.md).
--
-- If your site has a job_submit.lua already, write this line at its top:
--     dofile("/usr/share/fulcrum/slurm/job_submit.lua")
-- Then call fulcrum_add_proxy(job_desc) in your own slurm_job_submit.
--
-- A user keeps the proxy out of a job with the line "#FULCRUM off" in the script, or with FULCRUM_PROXY=off in the
-- environment of sbatch.

local proxy = "#!/usr/bin/fulcrum-slurm "

-- Linux reads at most this many bytes of a script's first line.
local max_line_bytes = 255

-- The script of such a job starts in an image, which lacks the proxy. Pyxis passes its options as variables of SPANK.
local function runs_in_container(job_desc)
    if (job_desc.container or "") ~= "" then
        return true
    end
    for _, variable in pairs(job_desc.spank_job_env or {}) do
        if variable:find("^[%w_]*_container_image=") or variable:find("^[%w_]*_container_name=") then
            return true
        end
    end
    local variables = job_desc.environment
    return variables.PYXIS_CONTAINER_IMAGE ~= nil or variables.PYXIS_CONTAINER_NAME ~= nil
end

local function has_opted_out(job_desc, script)
    return script:find("\n#FULCRUM[ \t]+off%f[^%w]") ~= nil or job_desc.environment.FULCRUM_PROXY == "off"
end

-- Changes only the first line, so that line numbers stay the same.
local function add_proxy(job_desc)
    local script = job_desc.script or ""
    local interpreter, rest = script:match("^#![ \t]*(/[^\n]*)(.*)$")
    if not interpreter or runs_in_container(job_desc) or has_opted_out(job_desc, script) then
        return
    end
    if script:sub(1, #proxy) ~= proxy and #proxy + #interpreter <= max_line_bytes then
        job_desc.script = proxy .. interpreter .. rest
    end
end

function fulcrum_add_proxy(job_desc)
    add_proxy(job_desc)
    local script = job_desc.script or ""
    if script ~= "" and script:sub(1, #proxy) ~= proxy and (job_desc.environment.FULCRUM_PROTECT or "") ~= "" then
        slurm.log_user("fulcrum: the job will be unprotected, because it gets no proxy")
    end
end

function slurm_job_submit(job_desc, partitions, uid)
    fulcrum_add_proxy(job_desc)
    return slurm.SUCCESS
end

function slurm_job_modify(job_desc, job, partitions, uid)
    return slurm.SUCCESS
end
