-- Starts each batch script below Fulcrum's proxy, so that the job can change its node (docs/administrators/slurm.md).
--
-- If your site has a job_submit.lua already, write this line at its top:
--     dofile("/usr/share/fulcrum/slurm/job_submit.lua")
-- Then call fulcrum_add_proxy(job_desc) in your own slurm_job_submit. Return slurm.ESLURM_ACCESS_DENIED there if
-- fulcrum_refuses(job_desc, nil, uid) is true, and in your slurm_job_modify if fulcrum_refuses(job_desc, job, uid) is.
--
-- A user keeps the proxy out of a job with the line "#FULCRUM off" in the script, or with FULCRUM_PROXY=off in the
-- environment of sbatch.

local proxy = "#!/usr/bin/fulcrum-slurm "

-- The controller cannot see the variables that --export has dropped. So each such sbatch gets a note, unless this is false.
fulcrum_notes_dropped_variables = true

-- The variables with which users ask for something, each with the result for a job that has no proxy.
local requests = {
    {"FULCRUM_PROTECT", "will be unprotected"},
    {"FULCRUM_TOTAL_TIME", "will end at its time limit"},
    {"FULCRUM_NETWORK", "will have no job network"},
    {"FULCRUM_RESUME", "will not continue the stored job"},
}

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

local function drops_variables(variables)
    local exported = "," .. (variables.SLURM_EXPORT_ENV or "ALL"):upper() .. ","
    return variables.PATH == nil or variables.SLURM_GET_USER_ENV ~= nil and not exported:find(",ALL,")
end

local function warn_of_lost_requests(variables, has_proxy)
    local has_variable = variables.FULCRUM_PROXY ~= nil
    for _, request in ipairs(requests) do
        local value = variables[request[1]] or ""
        has_variable = has_variable or value ~= ""
        if not has_proxy and value ~= "" and value ~= "off" then
            slurm.log_user("fulcrum: the job %s, because it gets no proxy", request[2])
        end
    end
    if has_proxy and not has_variable and fulcrum_notes_dropped_variables and drops_variables(variables) then
        slurm.log_user("fulcrum: --export drops all FULCRUM_ variables; if you use one, name it: --export=FULCRUM_PROTECT")
    end
end

function fulcrum_add_proxy(job_desc)
    add_proxy(job_desc)
    local script = job_desc.script or ""
    if script ~= "" then
        warn_of_lost_requests(job_desc.environment, script:sub(1, #proxy) == proxy)
    end
end

-- Slurm lets users raise the limit of a waiting job, but a stored job has already run. Fulcrum's own changes have a comment.
local function time_refusal(job_desc, job, uid)
    local ticket = (job.admin_comment or ""):match("fulcrum:job=%S*") or ""
    if job_desc.time_limit == slurm.NO_VAL or not ticket:find(",left=") or uid == 0 and job_desc.admin_comment ~= nil then
        return nil
    elseif not ticket:find(",set=") then
        return "the job is changing its allocation; change its time limit when it runs again"
    elseif uid ~= 0 and uid == job.user_id and job_desc.time_limit > job.time_limit then
        return "the job has already run, so only an administrator may raise its time limit"
    end
end

-- Returns whether a new job, or the change of a job, must be refused. Sends the cause to the user.
function fulcrum_refuses(job_desc, job, uid)
    local cause = job and time_refusal(job_desc, job, uid)
    if uid ~= 0 and ("," .. (job_desc.reservation or "")):find(",fulcrum-j-", 1, true) then
        cause = "this reservation is only for a job that changes its node"
    end
    if cause then
        slurm.log_user("fulcrum: %s", cause)
    end
    return cause ~= nil
end

local denied = slurm.ESLURM_ACCESS_DENIED or slurm.ERROR

function slurm_job_submit(job_desc, partitions, uid)
    fulcrum_add_proxy(job_desc)
    return fulcrum_refuses(job_desc, nil, uid) and denied or slurm.SUCCESS
end

function slurm_job_modify(job_desc, job, partitions, uid)
    return fulcrum_refuses(job_desc, job, uid) and denied or slurm.SUCCESS
end
