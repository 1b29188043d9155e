-- Calls job_submit.lua as slurmctld does, and prints the messages, the decision and the job's new variables.
-- Usage: lua controller.lua PLUGIN SCRIPT [FIELD=VALUE | job.FIELD=VALUE | uid=UID]...
-- With a field of the job, the request is an update. The job belongs to user 5.
slurm = {SUCCESS = 0, ERROR = -1, ESLURM_ACCESS_DENIED = 2002, INFINITE = 0xffffffff, NO_VAL = 0xfffffffe, NO_VAL16 = 0xfffe}

function slurm.log_user(...)
    print(string.format(...))
end

local request = {environment = {PATH = "/bin"}, work_dir = "/home/ann", script = assert(io.open(arg[2], "rb")):read("*a")}
for name in ("max_cpus max_nodes min_cpus min_nodes nice num_tasks pn_min_tmp_disk priority req_switch time_limit "
        .. "time_min"):gmatch("%S+") do
    request[name] = slurm.NO_VAL
end
for name in ("contiguous cores_per_socket cpus_per_task mail_type ntasks_per_node ntasks_per_socket ntasks_per_tres "
        .. "pn_min_cpus reboot requeue shared sockets_per_node threads_per_core"):gmatch("%S+") do
    request[name] = slurm.NO_VAL16
end

local job, uid = nil, 5
for index = 3, #arg do
    local name, value = arg[index]:match("^(.-)=(.*)$")
    value = tonumber(value) or value
    if name == "uid" then
        uid = value
    elseif name:find("^job%.") then
        job = job or {user_id = 5, name = "run", priority = 1000, time_limit = 60}
        job[name:sub(5)] = value
    else
        request[name] = value
    end
end

dofile(arg[1])
local script = request.script
local status = job and slurm_job_modify(request, job, {}, uid) or slurm_job_submit(request, {}, uid)
print(status == slurm.SUCCESS and "accepted" or "refused")
if request.script ~= script then
    print("with proxy")
end
for _, name in ipairs({"PROTECT", "PROTECT_EXCEPT", "TOTAL_TIME", "NETWORK", "RESET", "RESUME"}) do
    if request.environment["FULCRUM_" .. name] then
        print(name .. "=" .. request.environment["FULCRUM_" .. name])
    end
end
