-- BEGIN fulcrum slurm enable (plugin @CHECKSUM@). `fulcrum slurm disable` removes this block; keep your own code above it.
do
    local site_submit, site_modify = slurm_job_submit, slurm_job_modify

    -- An error in Fulcrum's plugin is only logged, so that Slurm keeps accepting jobs.
    local function try(action, ...)
        local has_succeeded, result = pcall(action, ...)
        if not has_succeeded then
            slurm.log_error("fulcrum: %s", tostring(result))
        end
        return has_succeeded and result
    end

    local is_loaded = try(function() dofile(@PLUGIN@) return true end)
    fulcrum_partitions = @PARTITIONS@

    local function status_of(site_function, ...)
        return site_function and tonumber((site_function(...))) or slurm.SUCCESS
    end

    local function fulcrum_status(job_desc, job, uid)
        local is_refused = is_loaded and try(fulcrum_refuses, job_desc, job, uid)
        return is_refused and (slurm.ESLURM_ACCESS_DENIED or slurm.ERROR) or slurm.SUCCESS
    end

    function slurm_job_submit(job_desc, partitions, uid)
        local status = status_of(site_submit, job_desc, partitions, uid)
        if status ~= slurm.SUCCESS or not is_loaded then
            return status
        end
        try(fulcrum_add_proxy, job_desc, partitions)
        return fulcrum_status(job_desc, nil, uid)
    end

    function slurm_job_modify(job_desc, job, partitions, uid)
        local status = status_of(site_modify, job_desc, job, partitions, uid)
        return status ~= slurm.SUCCESS and status or fulcrum_status(job_desc, job, uid)
    end
end
-- END fulcrum slurm enable
