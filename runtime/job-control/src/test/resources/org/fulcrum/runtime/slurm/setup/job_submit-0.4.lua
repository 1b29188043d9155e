-- Starts each batch script below Fulcrum's proxy, so that the job can change its node (docs/administrators/slurm.md).
-- `fulcrum slurm enable` installs this file, also beside a job_submit.lua of your own.
--
-- To call it by hand, load it with dofile, and call fulcrum_add_proxy(job_desc, partitions) in your slurm_job_submit.
-- Return slurm.ESLURM_ACCESS_DENIED there if fulcrum_refuses(job_desc, nil, uid) is true, and in your slurm_job_modify
-- if fulcrum_refuses(job_desc, job, uid) is.

-- The names of the partitions whose jobs get the proxy, such as {"pilot"}; nil for all partitions.
fulcrum_partitions = nil

-- The controller cannot see the variables that --export has dropped. So each such sbatch gets a note, unless this is false.
fulcrum_notes_dropped_variables = true

-- A script must also start on a node without Fulcrum. So its first line searches for "bash", and finds the proxy if
-- that is installed. The proxy gets the job's environment unchanged. Otherwise the real bash runs the fallback.
local proxy = [[#!/usr/bin/env -S PATH=/usr/lib/fulcrum-slurm:/bin bash -c 'PATH=$0;eval "$FULCRUM_FALLBACK";exec "$@"' "${PATH}" ]]

-- The first line that release 0.3 has written.
local old_proxy = "#!/usr/bin/fulcrum-slurm "

-- Holds a job that has run before, instead of starting its script from the beginning. See Ticket.java.
local fallback = [=[
unset FULCRUM_FALLBACK
[[ -n $PATH ]] || unset PATH
if [[ $SLURM_TASK_PID == "$$" && -n $SLURM_RESTART_COUNT$FULCRUM_RESUME ]]; then (
  [[ -z $FULCRUM_RESUME ]] || { echo 'fulcrum: this node cannot continue the stored job' >&2; exit 1; }
  PATH=$PATH:/usr/bin:/usr/local/bin job=${SLURM_ARRAY_JOB_ID:+${SLURM_ARRAY_JOB_ID}_$SLURM_ARRAY_TASK_ID}
  job=${job:-$SLURM_JOB_ID}
  until record=$(scontrol --oneliner show job "$job"); do ((SECONDS < 1800)) && sleep 5 || exit 1; done
  [[ $record =~ fulcrum:job=[^,]*,state=[^r] ]] || exit 0
  scontrol requeuehold "$job" && sleep 600
  exit 1
) || exit 69; fi
]=]

-- Linux reads at most this many bytes of a script's first line.
local max_line_bytes = 255

local time_units = " ms msec s sec secs second seconds m min mins minute minutes h hr hour hours d day days w week weeks "

-- Accepts the forms of Durations.java.
local function is_time(text)
    local rest = text:gsub("%d+%.?%d*%s*(%a+)%s*", function(unit)
        return time_units:find(" " .. unit:lower() .. " ", 1, true) and ""
    end)
    local clock = text:gsub("^%d+%-", "")
    return text ~= "" and (rest == "" or clock:find("^%d+$") or clock:find("^%d+:%d+$") or clock:find("^%d+:%d+:%d+$"))
end

local function is_switch(text)
    return text == "on" or text == "off"
end

-- What users can ask for, with a variable or with an option in a #FULCRUM line. `loss` is the result without the proxy.
local wishes = {
    {option = "protect", variable = "FULCRUM_PROTECT", accepts = is_time, example = "10m", loss = "will be unprotected"},
    {option = "protect-except", variable = "FULCRUM_PROTECT_EXCEPT", example = "PATH", separator = ":"},
    {option = "total-time", variable = "FULCRUM_TOTAL_TIME", accepts = is_time, example = "7-00:00",
        loss = "will end at its time limit"},
    {option = "network", variable = "FULCRUM_NETWORK", accepts = is_switch, example = "on", default = "on",
        loss = "will have no job network"},
    {option = "reset", variable = "FULCRUM_RESET", example = "HOST:PORT", separator = ",",
        accepts = function(text) return text:find("^[%w%s%[%]_.,:/-]+$") end},
    {option = "resume", variable = "FULCRUM_RESUME", example = "JOB", loss = "will not continue the stored job",
        accepts = function(text) return text:find("^j%-%w+$") end},
    {option = "proxy", variable = "FULCRUM_PROXY", accepts = is_switch, example = "off"},
}

local function wish_named(option)
    for _, wish in ipairs(wishes) do
        if wish.option == option then
            return wish
        end
    end
end

-- Splits a text at blanks outside of quotes, up to a comment. Returns nil if a quote stays open.
local function words_of(text)
    local words, word, quote = {}, nil, nil
    for character in (text .. " "):gmatch(".") do
        if quote then
            quote = character ~= quote and quote or nil
            word = quote and word .. character or word
        elseif character == '"' or character == "'" then
            quote, word = character, word or ""
        elseif character == "#" and not word then
            break
        elseif character:find("%s") then
            words[#words + 1], word = word, nil
        else
            word = (word or "") .. character
        end
    end
    return not quote and words or nil
end

-- Adds the variables of one #FULCRUM line to `values`. Returns what is wrong with the line, or nil.
local function read_options(text, values)
    local words = words_of(text)
    if not words then
        return "a quote is not closed"
    end
    while #words > 0 do
        local word = table.remove(words, 1)
        local option, value = word:match("^%-%-([^=]*)=(.*)$")
        local wish = wish_named(option or word:match("^%-%-(.*)$"))
        if not wish then
            return word .. " is unknown; use --protect, --protect-except, --total-time, --network, --reset, --resume or off"
        end
        value = value or words[1] and not words[1]:find("^%-%-") and table.remove(words, 1) or wish.default or ""
        if value == "" or wish.accepts and not wish.accepts(value) then
            return "--" .. wish.option .. " needs a value, as in --" .. wish.option .. "=" .. wish.example
        end
        local earlier = wish.separator and values[wish.variable]
        values[wish.variable] = earlier and earlier .. wish.separator .. value or value
    end
end

local function is_misspelt(line)
    local tag, option = line:match("^%s*#(%a+):?%s*%-%-([%a-]+)")
    return tag ~= nil and (tag:upper() == "FULCRUM" or tag:upper():find("^F[UL]+[CR]") and wish_named(option))
        or line:find("^%s*#FULCRUM[^%w_]") ~= nil
end

-- Returns the variables that the #FULCRUM lines set, and the first error. Like #SBATCH lines, they end at the first command.
local function read_wishes(script)
    local values, number = {}, 0
    for line in script:gmatch("([^\n]*)\n?") do
        number = number + 1
        if line:find("^%s*[^#%s]") then
            break
        end
        local options, flaw = line:match("^#FULCRUM%s(.*)$"), nil
        if not options then
            flaw = is_misspelt(line) and "the line must begin with #FULCRUM and a blank"
        elseif not options:find("^%s*off%f[^%w]") then
            flaw = read_options(options, values)
        end
        if flaw then
            return values, "line " .. number .. " of the script: " .. flaw
        end
    end
    return values, nil, number
end

-- A line of the script wins, because a job that submits another job passes on its own variables.
local function apply_wishes(script, variables)
    local values, _, first_command = read_wishes(script)
    for name, value in pairs(values) do
        if (variables[name] or value) ~= value then
            slurm.log_user("fulcrum: the #FULCRUM line of the script replaces the variable %s", name)
        end
        variables[name] = value
    end
    local late = script:match("^(.*\n)#FULCRUM[ \t]+%-%-")
    if late and first_command and select(2, late:gsub("\n", "")) >= first_command then
        slurm.log_user("fulcrum: a #FULCRUM line is ignored, because it follows the script's first command")
    end
end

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

-- Returns whether all partitions in which the job may run have the proxy.
local function is_in_pilot(job_desc, partitions)
    if not fulcrum_partitions then
        return true
    end
    local wanted, pilot = job_desc.partition or "", "," .. table.concat(fulcrum_partitions, ",") .. ","
    for name, partition in pairs(wanted == "" and partitions or {}) do
        wanted = partition.flag_default == 1 and name or wanted
    end
    for name in wanted:gmatch("[^,]+") do
        if not pilot:find("," .. name .. ",", 1, true) then
            return false
        end
    end
    return wanted ~= ""
end

local function quoted(word)
    return word:find("^[%w_/.,:=+@-]*$") and word or "'" .. word:gsub("[\\']", "\\%0") .. "'"
end

-- Perl and Ruby read their options from the first line, and would stumble over a quote. Both accept separate words.
local function words_for_env(interpreter, argument)
    local line = interpreter .. " " .. argument
    if line:find("perl") or line:find("ruby") then
        return (line:gsub("%S+", quoted))
    end
    return quoted(interpreter) .. " " .. quoted(argument)
end

local function has_proxy(script)
    return script:sub(1, #proxy) == proxy or script:sub(1, #old_proxy) == old_proxy
end

-- Changes only the first line, so that line numbers stay the same. Linux passes at most one argument to an interpreter.
local function add_proxy(job_desc, script)
    local interpreter, argument, rest = script:match("^#![ \t]*(/[^ \t\n]*)[ \t]*([^\n]*)(.*)$")
    if not interpreter or has_proxy(script) then
        return
    end
    local line = (proxy .. words_for_env(interpreter, argument:match("^(.-)[ \t]*$"))):match("^(.-) ?$")
    if #line <= max_line_bytes then
        job_desc.script = line .. rest
    end
end

local function drops_variables(variables)
    local exported = "," .. (variables.SLURM_EXPORT_ENV or "ALL"):upper() .. ","
    return variables.PATH == nil or variables.SLURM_GET_USER_ENV ~= nil and not exported:find(",ALL,")
end

local function warn_of_lost_wishes(variables, is_managed)
    local has_variable = false
    for _, wish in ipairs(wishes) do
        local value = variables[wish.variable] or ""
        has_variable = has_variable or value ~= ""
        if not is_managed and wish.loss and value ~= "" and value ~= "off" then
            slurm.log_user("fulcrum: the job %s, because it gets no proxy", wish.loss)
        end
    end
    if is_managed and not has_variable and fulcrum_notes_dropped_variables and drops_variables(variables) then
        slurm.log_user("fulcrum: --export drops all FULCRUM_ variables; if you use one, write a line such as #FULCRUM --protect=10m")
    end
end

function fulcrum_add_proxy(job_desc, partitions)
    local script = job_desc.script or ""
    if script == "" then
        return
    end
    apply_wishes(script, job_desc.environment)
    if is_in_pilot(job_desc, partitions) and not runs_in_container(job_desc) and not has_opted_out(job_desc, script) then
        add_proxy(job_desc, script)
    end
    local is_managed = has_proxy(job_desc.script)
    if is_managed then
        job_desc.environment.FULCRUM_FALLBACK = fallback:gsub("\n%s*", "; "):gsub("%(;", "(")
    end
    -- Before Slurm 23.02, a handover can redirect the standard error only if that follows the standard output.
    if is_managed and job_desc.std_err ~= nil and job_desc.std_err == job_desc.std_out then
        job_desc.std_err = ""
    end
    warn_of_lost_wishes(job_desc.environment, is_managed)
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
    local cause
    if job then
        cause = time_refusal(job_desc, job, uid)
    else
        cause = select(2, read_wishes(job_desc.script or ""))
    end
    local reservations = "," .. (job_desc.reservation or "")
    if uid ~= 0 and (reservations:find(",fulcrum-j-", 1, true) or reservations:find(",fulcrum-kept-", 1, true)) then
        cause = "this reservation is only for a job that changes its node"
    end
    if cause then
        slurm.log_user("fulcrum: %s", cause)
    end
    return cause ~= nil
end

local denied = slurm.ESLURM_ACCESS_DENIED or slurm.ERROR

function slurm_job_submit(job_desc, partitions, uid)
    if fulcrum_refuses(job_desc, nil, uid) then
        return denied
    end
    fulcrum_add_proxy(job_desc, partitions)
    return slurm.SUCCESS
end

function slurm_job_modify(job_desc, job, partitions, uid)
    return fulcrum_refuses(job_desc, job, uid) and denied or slurm.SUCCESS
end
