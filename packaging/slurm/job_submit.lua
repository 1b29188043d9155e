-- Starts each batch script below Fulcrum's proxy, so that the job can change its node (docs/administrators/slurm.md).
-- `fulcrum slurm enable` installs this file, also beside a job_submit.lua of your own.
--
-- To call it by hand, load it with dofile, and call fulcrum_add_proxy(job_desc, partitions) in your slurm_job_submit.
-- Return slurm.ESLURM_ACCESS_DENIED there if fulcrum_refuses(job_desc, nil, uid) is true, and in your slurm_job_modify
-- if fulcrum_refuses(job_desc, job, uid) is.
--
-- The controller runs this code under its job lock, and a script can have megabytes. So a pattern for a whole script
-- must take linear time, and a loop in Lua may see only a limited amount of text.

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

-- The limit for all #FULCRUM lines of a script together.
local max_option_bytes = 16384

-- The search for misspelt #FULCRUM lines ends after this many bytes, or similar comments. It skips longer comments.
local max_searched_bytes, max_similar_lines, max_similar_bytes = 65536, 100, 256

-- The following checks accept only what the nodes accept. JobSubmitPluginTest compares them with the nodes' parsers.

local unit_seconds = {}
for names, seconds in pairs({["ms msec"] = 0.001, ["s sec secs second seconds"] = 1, ["m min mins minute minutes"] = 60,
        ["h hr hour hours"] = 3600, ["d day days"] = 86400, ["w week weeks"] = 604800}) do
    for name in names:gmatch("%a+") do
        unit_seconds[name] = seconds
    end
end

-- Returns the seconds of a time with units, or in one of Slurm's formats; 0 for any other text. See Durations.java.
local function seconds_of(text)
    if #text > 32 or text:find(("%d"):rep(10)) then
        return 0
    end
    local days, clock = text:match("^(%d%d?%d?%d?%d?)%-(.*)$")
    local parts = {}
    local is_clock = (":" .. (clock or text)):gsub(":(%d+)", function(part)
        parts[#parts + 1] = tonumber(part)
        return ""
    end) == ""
    if is_clock and #parts <= 3 and (days or #parts > 1) then
        local seconds = parts[1] * 3600 + (parts[2] or 0) * 60 + (parts[3] or 0)
        return (days or #parts == 3) and tonumber(days or 0) * 86400 + seconds or seconds / 60
    end
    local sum = 0
    local rest = text:gsub("(%d+%.?%d*) *(%a+) *", function(number, unit)
        local seconds = not number:find("%.$") and unit_seconds[unit:lower()]
        sum = sum + tonumber(number) * (seconds or 0)
        return seconds and ""
    end)
    return rest == "" and sum or 0
end

local function is_interval(text)
    return seconds_of(text) >= 1 and seconds_of(text) <= 30 * 86400
end

local function is_total_time(text)
    return seconds_of(text:find("^%d+$") and text .. "m" or text) >= 1
end

local function is_switch(text)
    return text == "on" or text == "off"
end

local function is_ipv4(text)
    local count = 0
    return (text .. "."):gsub("(%d%d?%d?)%.", function(part)
        count = count + 1
        return tonumber(part) <= 255 and ""
    end) == "" and count <= 4
end

local function is_ipv6(text)
    local groups = text:gsub(":(%d+%.%d+%.%d+%.%d+)$", function(tail) return is_ipv4(tail) and ":0:0" end)
    local before, after = groups:match("^(.-)::(.*)$")
    if before then
        groups = (before == "" and "" or before .. ":") .. "0" .. (after == "" and "" or ":" .. after)
    end
    local rest, count = (groups .. ":"):gsub("%x%x?%x?%x?:", "")
    return rest == "" and (count == 8 or before ~= nil and count < 8)
end

-- See PeerList.java.
local function is_peer(word)
    local address, ports = (word:find("^[%d-]+$") and ":" .. word or word):match("^(.*):([%d-]+)$")
    local first, last = (ports or "1"):match("^(%d+)%-(%d+)$")
    first = tonumber(first or (ports or "1"):match("^%d+$") or 0)
    last = tonumber(last or first)
    local host, bits = (address or word):match("^(.+)/(%d%d?%d?)$")
    host, bits = host or address or word, tonumber(bits or 0)
    if first < 1 or first > last or last > 65535 or (ports or ""):find(("%d"):rep(6)) or #host > 253 or bits > 128 then
        return false
    elseif host:find("^[%d.]+$") then
        return is_ipv4(host) and bits <= 32
    end
    return host:find("^[%w_.-]*$") or host:find("^%[.*%]$") and is_ipv6(host:sub(2, -2))
end

local function are_peers(text)
    local count = 0
    for word in text:gmatch("[^,%s]+") do
        count = count + 1
        if count > 64 or not (word:find("^/") or is_peer(word)) then
            return false
        end
    end
    return count > 0
end

-- See ProtectionRequest.java and launcher/protection.c. The paths need not exist, because the script may create them.
local function are_exceptions(text, work_dir)
    local count, bytes = 0, 0
    for path in text:gmatch("[^:]+") do
        local absolute, depth = path:find("^/") and path or work_dir .. "/" .. path, 0
        count, bytes = count + 1, bytes + #absolute
        if count > 16 or #absolute > 1024 or bytes > 4000 or path:find("^~") or path:find("[*`]")
            or path:find("%$[%a_{(]") or path:find("%%%d*[AajJNux]") then
            return false
        end
        for name in absolute:gmatch("[^/]+") do
            depth = math.max(0, depth + (name == ".." and -1 or name == "." and 0 or 1))
        end
        if depth == 0 then
            return false
        end
    end
    return count > 0
end

-- The requests that users make with a variable or with an option in a #FULCRUM line. `accepts` checks the value of the
-- variable, and `form` describes it. `loss` is the result without the proxy.
local wishes = {
    {option = "protect", variable = "FULCRUM_PROTECT", accepts = is_interval,
        form = "a time from 1s to 30d, such as 10m or 00:10:00", loss = "will be unprotected"},
    {option = "protect-except", variable = "FULCRUM_PROTECT_EXCEPT", accepts = are_exceptions, separator = ":",
        form = "a path other than /, without $VARIABLE, ~, * or %j, which are not expanded here; at most 16 paths, "
            .. "of 1,024 bytes each and 4,000 bytes together"},
    {option = "total-time", variable = "FULCRUM_TOTAL_TIME", accepts = is_total_time,
        form = "a time above 0, such as 7-00:00", loss = "will end at its time limit"},
    {option = "timeout", variable = "FULCRUM_TIMEOUT", form = "store or kill",
        accepts = function(text) return text == "store" or text == "kill" end},
    {option = "network", variable = "FULCRUM_NETWORK", accepts = is_switch, form = "on or off", default = "on",
        loss = "will have no job network"},
    {option = "reset", variable = "FULCRUM_RESET", accepts = are_peers, separator = ",",
        form = "at most 64 of HOST, HOST:PORT, PORT, ADDRESS/BITS or /PATH, separated by commas"},
    {option = "resume", variable = "FULCRUM_RESUME", form = "the id of a stored job, such as j-k3v9x2mqa7fd",
        accepts = function(text) return #text == 14 and text:find("^j%-[%l%d]+$") end,
        loss = "will not continue the stored job"},
    {option = "proxy", variable = "FULCRUM_PROXY", accepts = is_switch, form = "on or off"},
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
        if character == quote then
            quote = nil
        elseif quote then
            word[#word + 1] = character
        elseif character == '"' or character == "'" then
            quote, word = character, word or {}
        elseif character == "#" and not word then
            break
        elseif character:find("%s") then
            words[#words + 1], word = word and table.concat(word), nil
        else
            word = word or {}
            word[#word + 1] = character
        end
    end
    return not quote and words or nil
end

-- Returns the options among some words, each with its `wish` and `value`. Also returns the first word that is no option.
local function options_in(words)
    local options, index = {}, 1
    while words[index] do
        local option, value = words[index]:match("^%-%-([^=]*)=(.*)$")
        local wish = wish_named(option or words[index]:match("^%-%-(.*)$"))
        if not wish then
            return options, words[index]
        end
        index = index + 1
        if not value and words[index] and not words[index]:find("^%-%-") then
            value, index = words[index], index + 1
        end
        options[#options + 1] = {wish = wish, value = value or wish.default or ""}
    end
    return options
end

-- Adds the variables of one #FULCRUM line to `values`. Returns what is wrong with the line, or nil.
local function read_options(text, values, work_dir)
    -- Any remark may follow the word off.
    local after_off = text:match("^[ \t]+off%f[^%w](.*)$")
    local words = words_of(after_off and (after_off:match("^%s+%-%-%a.*") or "") or text)
    if not words then
        return "a quote is not closed"
    end
    local options, unknown = options_in(words)
    if unknown then
        return unknown:sub(1, 80) .. " is unknown; use --protect, --protect-except, --total-time, --timeout, --network, "
            .. "--reset, --resume, or off on a line of its own"
    end
    for _, option in ipairs(options) do
        local wish = option.wish
        local earlier = wish.separator and values[wish.variable]
        local value = earlier and earlier .. wish.separator .. option.value or option.value
        if not wish.accepts(option.value, work_dir) or not wish.accepts(value, work_dir) then
            return "--" .. wish.option .. " needs a value: " .. wish.form
        end
        values[wish.variable] = value
    end
end

-- Returns whether a comment that begins with a word like FULCRUM was meant as a #FULCRUM line.
local function is_misspelt(line, is_in_header)
    local gap, tag, rest = line:match("^%s*#(%s*)(%a+)[:=]?(.*)$")
    local words = words_of(rest) or {}
    local options, unknown = options_in(words)
    if tag:upper():find("^F[ULCR]+M$") and (#options > 0 and not unknown or #words == 1 and words[1]:lower() == "off") then
        return true
    end
    local option = rest:match("^%s*%-%-([%a-]+)")
    return is_in_header and gap == ""
        and (option and (tag:upper() == "FULCRUM" or wish_named(option)) or line:find("^%s*#FULCRUM[^%w_]"))
end

-- Returns the position of the first line from `start` on that begins with #FULCRUM, and whose rest matches a pattern.
-- A plain search is much faster than a pattern.
local function find_line(text, rest_pattern, start)
    local position = text:find("\n#FULCRUM", start, true)
    return position and text:find("\n#FULCRUM" .. rest_pattern, position)
end

local late_line = "a #FULCRUM line is ignored, because it follows the script's first command"

-- Returns the variables that the #FULCRUM lines set, the first error, and whether a script within the script has such
-- lines. Like #SBATCH lines, they end at the first command.
local function read_wishes(job_desc)
    local text, work_dir, values = "\n" .. (job_desc.script or ""), job_desc.work_dir or "", {}
    local function failure(position, cause)
        return values, "line " .. select(2, text:sub(1, position):gsub("\n", "")) .. " of the script: " .. cause
    end
    if not text:find("\n#FULCRUM", 1, true) then
        text = text:sub(1, max_searched_bytes + max_similar_bytes + 1)
    end
    local header_end, bytes = text:find("\n[^%S\n]*[^#%s]") or #text, 0
    local position = find_line(text, "[^%S\n]", 1)
    while position and position < header_end do
        local line = text:sub(position + 1, (text:find("\n", position + 1, true) or 0) - 1)
        bytes = bytes + #line
        local flaw = bytes > max_option_bytes and "the #FULCRUM lines exceed 16,384 bytes"
            or read_options(line:sub(#"#FULCRUM" + 1), values, work_dir)
        if flaw then
            return failure(position, flaw)
        end
        position = find_line(text, "[^%S\n]", position + 1)
    end

    -- From here on, a line may belong to a here-document, or to another script that this one writes.
    local own_end = math.min(text:find("<<", header_end, true) or #text, text:find("#!", header_end, true) or #text)
    local late = position and find_line(text, "[ \t]+%-%-", position)
    if late and late < own_end then
        return failure(late, late_line .. "; move it up, or disable it with ##FULCRUM")
    end
    local count = 0
    for start, line in text:sub(1, math.min(own_end, max_searched_bytes + max_similar_bytes + 1)):gmatch(
            "()\n([ \t]*#[ \t]*[Ff][UuLl]+[CcRr][^\n]*)") do
        count = count + 1
        if count > max_similar_lines or start > max_searched_bytes then
            break
        elseif #line <= max_similar_bytes and not line:find("^#FULCRUM%s") and is_misspelt(line, start < header_end) then
            return failure(start, "the line must begin with #FULCRUM and a blank; to disable it, write ##FULCRUM")
        end
    end
    return values, nil, late ~= nil
end

-- A line of the script wins, because a job that submits another job passes on its own variables.
local function apply_wishes(job_desc)
    local variables, values, _, has_inner_lines = job_desc.environment, read_wishes(job_desc)
    for name, value in pairs(values) do
        if (variables[name] or value) ~= value then
            slurm.log_user("fulcrum: the #FULCRUM line of the script replaces the variable %s", name)
        end
        variables[name] = value
    end
    if has_inner_lines then
        slurm.log_user("fulcrum: %s", late_line)
    end
    if values.FULCRUM_PROTECT_EXCEPT and (variables.FULCRUM_PROTECT or "") == "" then
        slurm.log_user("fulcrum: the job will be unprotected, because it has --protect-except without --protect")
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
    return find_line(script, "[ \t]+off%f[^%w]", 1) ~= nil or job_desc.environment.FULCRUM_PROXY == "off"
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
    local first_line = script:sub(1, max_line_bytes + 1):match("^[^\n]*")
    local interpreter, argument = first_line:match("^#![ \t]*(/[^ \t]*)[ \t]*(.*)$")
    if not interpreter or #first_line > max_line_bytes or has_proxy(script) then
        return
    end
    local line = (proxy .. words_for_env(interpreter, argument:match("^(.-)[ \t]*$"))):match("^(.-) ?$")
    if #line <= max_line_bytes then
        job_desc.script = line .. script:sub(#first_line + 1)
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
    apply_wishes(job_desc)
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

-- Returns why the #FULCRUM lines of a new job cannot work. See SlurmProtection.java.
local function script_refusal(job_desc)
    local values, flaw = read_wishes(job_desc)
    if flaw or not values.FULCRUM_PROTECT or values.FULCRUM_PROXY == "off" or has_opted_out(job_desc, job_desc.script) then
        return flaw
    elseif job_desc.requeue == 0 then
        return "#FULCRUM --protect needs a job that Slurm may requeue; remove --no-requeue"
    elseif values.FULCRUM_NETWORK == "off" and job_desc.min_nodes ~= slurm.NO_VAL and job_desc.min_nodes > 1 then
        return "#FULCRUM --protect needs a job network for a multi-node job; remove --network=off"
    end
end

local function names_own_reservation(list)
    local names = "," .. (list or "")
    return names:find(",fulcrum-j-", 1, true) or names:find(",fulcrum-kept-", 1, true)
end

-- Slurm lets users raise the limit of a waiting job, but a stored job has already run. Fulcrum's own changes have a comment.
local function time_refusal(job_desc, job, ticket, uid)
    if job_desc.time_limit == slurm.NO_VAL or not ticket:find(",left=") or uid == 0 and job_desc.admin_comment ~= nil then
        return nil
    elseif not ticket:find(",set=") then
        return "the job is changing its allocation; change its time limit when it runs again"
    elseif uid ~= 0 and uid == job.user_id and job_desc.time_limit > job.time_limit then
        return "the job has already run, so only an administrator may raise its time limit"
    end
end

-- The lowest priority that Fulcrum sets. See Placeholder.java.
local min_own_priority = 0xfffffffb

-- Returns whether a job has Fulcrum's priority or reservation, or whether its ticket will give it one of them.
local function is_ahead_of_queue(job, ticket)
    local state = ticket:match(",state=(%l+)")
    if state == "held" or state == "queued" then
        if ticket:find(",first=") or ticket:find(",kept=") then
            return true
        end
    elseif state and state ~= "running" and state ~= "protected" and state ~= "timeout" then
        return true
    end
    return job.priority >= min_own_priority or names_own_reservation(job.resv_name)
end

-- The fields of an update that decide what a job gets, by the value that they have if they are not set.
local demand_fields = {
    {names = "account batch_features clusters cpus_per_tres exc_nodes features licenses mcs_label mem_per_tres "
        .. "min_mem_per_cpu min_mem_per_node network partition prefer qos req_nodes reservation tres_bind tres_freq "
        .. "tres_per_job tres_per_node tres_per_socket tres_per_task"},
    {unset = slurm.NO_VAL, names = "max_cpus max_nodes min_cpus min_nodes num_tasks pn_min_tmp_disk req_switch time_min"},
    {unset = slurm.NO_VAL16, names = "contiguous core_spec cores_per_socket cpus_per_task ntasks_per_node ntasks_per_socket "
        .. "ntasks_per_tres pn_min_cpus reboot requeue segment_size shared sockets_per_node thread_spec threads_per_core"},
}

-- Slurm hides some fields from Lua. So an update must have a harmless field, and not only lack the other ones.
local function is_harmless(job_desc, job)
    for _, fields in ipairs(demand_fields) do
        for name in fields.names:gmatch("%S+") do
            if job_desc[name] ~= nil and job_desc[name] ~= fields.unset then
                return false
            end
        end
    end
    if job_desc.time_limit ~= slurm.NO_VAL then
        return job_desc.time_limit <= job.time_limit
    end
    -- A hold has the priority 0, and a release the priority INFINITE. `fulcrum resume` releases a job as its owner.
    return job_desc.priority == 0 or job_desc.priority == slurm.INFINITE or job_desc.name ~= nil
        or job_desc.comment ~= nil or job_desc.mail_user ~= nil or job_desc.mail_type ~= slurm.NO_VAL16
end

-- Slurm keeps a priority and a reservation through an update, so the owner could use them for a larger job.
local function owner_refusal(job_desc, job, ticket)
    local name = job.name or ""
    -- A placeholder gets its priority after its submission, and has only its name until then.
    if name:find("^fulcrum%-turn%-j%-") or name:find("^fulcrum%-room%-") then
        return "this placeholder keeps resources for another job, so only an administrator may change it"
    elseif is_ahead_of_queue(job, ticket) and not is_harmless(job_desc, job) then
        return "the job is changing its allocation ahead of the queue; until it runs again, you can only hold, release "
            .. "or cancel it, lower its time limit, and change its name, comment or mail"
    end
end

-- Returns whether a new job, or the change of a job, must be refused. Sends the cause to the user.
function fulcrum_refuses(job_desc, job, uid)
    local cause
    if job then
        local ticket = (job.admin_comment or ""):match("fulcrum:job=%S*") or ""
        cause = time_refusal(job_desc, job, ticket, uid)
            or uid ~= 0 and uid == job.user_id and owner_refusal(job_desc, job, ticket) or nil
    else
        cause = script_refusal(job_desc)
    end
    if uid ~= 0 and names_own_reservation(job_desc.reservation) then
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
