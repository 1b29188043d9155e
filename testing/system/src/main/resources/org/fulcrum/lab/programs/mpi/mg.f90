! mg: solves Poisson's equation, -(u_xx + u_yy + u_zz) = f, on the unit cube with periodic boundaries, by V-cycles of
! multigrid. Each rank has a slab of planes. The ranks exchange their outermost planes after each half of a smoothing
! step, and use much memory. The idea is that of the kernel MG of the NAS parallel benchmarks, but the problem, the
! smoother and the verification are different.
!
! The right-hand side consists of waves. For these waves, the exact solution of the equation is known, and also the
! exact solution of the seven-point formula on a grid. The program verifies how much a cycle reduces the residual, and
! that the result is the solution on the grid. It also verifies that the result is as close to the solution of the
! equation as the formula promises. Later cycles would correct errors of earlier cycles. So each problem is solved
! several times, and must have the same residual each time.
module mg_problem
    use, intrinsic :: iso_fortran_env, only: real64
    use mg_grid
    implicit none
    private
    public :: errors, set_right_side, errors_of, promised

    ! Number of waves per unit of length in each direction, and their amplitudes.
    integer, parameter :: waves = 2, numbers(3, waves) = reshape([1, 1, 1, 3, -2, 1], [3, waves])
    real(real64), parameter :: amplitudes(waves) = [1.0_real64, 0.5_real64]
    real(real64), parameter :: two_pi = 8 * atan(1.0_real64)

    ! Largest difference from the solution on the grid, and from the solution of the equation.
    type :: errors
        real(real64) :: on_grid, of_equation
    end type

contains

    ! Returns the factor by which the negative Laplacian multiplies a wave.
    pure function by_equation(wave) result(factor)
        integer, intent(in) :: wave
        real(real64) :: factor

        factor = two_pi**2 * sum(numbers(:, wave)**2)
    end function

    ! Returns the factor by which the formula on a grid multiplies the same wave.
    pure function by_formula(wave, step) result(factor)
        integer, intent(in) :: wave
        real(real64), intent(in) :: step
        real(real64) :: factor

        factor = sum(2 - 2 * cos(two_pi * numbers(:, wave) * step)) / step**2
    end function

    ! Returns the sum of all waves with these amplitudes at a point. All waves are shifted. Each problem has another
    ! shift.
    pure function field_at(i, j, k, step, shift, heights) result(value)
        integer, intent(in) :: i, j, k
        real(real64), intent(in) :: step, shift, heights(waves)
        real(real64) :: value
        integer :: wave

        value = 0
        do wave = 1, waves
            value = value + heights(wave) * sin(two_pi * (step * dot_product(numbers(:, wave), [i, j, k]) + shift))
        end do
    end function

    subroutine set_right_side(g, shift)
        type(grid), intent(inout) :: g
        real(real64), intent(in) :: shift
        real(real64) :: heights(waves)
        integer :: i, j, k

        heights = [(amplitudes(i) * by_equation(i), i = 1, waves)]
        do k = 1, g%planes
            do j = 1, g%n
                do i = 1, g%n
                    g%f(i, j, k) = field_at(i, j, g%first + k, g%step, shift, heights)
                end do
            end do
        end do
    end subroutine

    ! Solutions can differ by a constant. So the solution with the mean 0 is compared.
    function errors_of(g, shift) result(found)
        type(grid), intent(in) :: g
        real(real64), intent(in) :: shift
        type(errors) :: found
        real(real64) :: heights(waves), mean, value
        integer :: i, j, k

        heights = [(amplitudes(i) * by_equation(i) / by_formula(i, g%step), i = 1, waves)]
        mean = total(sum(g%u(1:g%n, 1:g%n, 1:g%planes))) / real(g%n, real64)**3
        found = errors(0, 0)
        do k = 1, g%planes
            do j = 1, g%n
                do i = 1, g%n
                    value = g%u(i, j, k) - mean
                    found%on_grid = max(found%on_grid, &
                            abs(value - field_at(i, j, g%first + k, g%step, shift, heights)))
                    found%of_equation = max(found%of_equation, &
                            abs(value - field_at(i, j, g%first + k, g%step, shift, amplitudes)))
                end do
            end do
        end do
        found = errors(largest(found%on_grid), largest(found%of_equation))
    end function

    ! Returns the max difference between the solution on the grid and the solution of the equation.
    pure function promised(step) result(difference)
        real(real64), intent(in) :: step
        real(real64) :: difference
        integer :: i

        difference = sum([(amplitudes(i) * abs(by_equation(i) / by_formula(i, step) - 1), i = 1, waves)])
    end function

end module

program mg
    use, intrinsic :: iso_fortran_env, only: error_unit, real64
    use mpi_f08
    use kernel
    use mg_grid
    use mg_cycle
    use mg_problem
    implicit none

    ! Per problem size: points in each dimension, and number of solved problems.
    integer, parameter :: points(4) = [32, 128, 256, 320], problems(4) = [4, 50, 20, 12]
    integer, parameter :: cycles = 8, distinct = 2
    real(real64), parameter :: max_rate = 0.15_real64, max_error = 1e-6_real64
    real(real64), parameter :: max_rate_difference = 1e-9_real64  ! relative; only the order of additions may differ

    type(arguments) :: given
    type(grid), allocatable :: grids(:)
    integer :: rank, ranks, status

    call MPI_Init()
    call MPI_Comm_rank(MPI_COMM_WORLD, rank)
    call MPI_Comm_size(MPI_COMM_WORLD, ranks)
    given = read_arguments()
    status = bad_arguments
    if (given%size > 0) then
        call grids_make(grids, points(given%size), rank, ranks)
        if (size(grids) > 0) then
            status = run()
        else if (rank == 0) then
            write (error_unit, '(a)') 'mg: too many ranks for so few points'
        end if
    else if (rank == 0) then
        call refuse('mg')
    end if
    call MPI_Finalize()
    call leave(status)

contains

    ! Solves one problem.
    subroutine solve(shift, rate, found)
        real(real64), intent(in) :: shift
        real(real64), intent(out) :: rate
        type(errors), intent(out) :: found
        real(real64) :: before
        integer :: i

        call set_right_side(grids(1), shift)
        grids(1)%u = 0
        before = residual_norm(grids(1))
        do i = 1, cycles
            call cycle_once(grids, 1)
        end do
        rate = (residual_norm(grids(1)) / before)**(1.0_real64 / cycles)
        found = errors_of(grids(1), shift)
    end subroutine

    function is_right(rate, first_rate, found) result(right)
        real(real64), intent(in) :: rate, first_rate
        type(errors), intent(in) :: found
        logical :: right

        right = rate <= max_rate .and. abs(rate - first_rate) <= max_rate_difference * first_rate &
                .and. found%on_grid <= max_error .and. found%of_equation <= promised(grids(1)%step) + max_error
        if (.not. right .and. rank == 0) then
            write (error_unit, '(4(a, es19.12))') 'mg: rate ', rate, ', at first ', first_rate, &
                    ', error on the grid ', found%on_grid, ', of the equation ', found%of_equation
        end if
    end function

    function run() result(status)
        integer :: status
        type(errors) :: found
        real(real64) :: began, seconds, rate, first_rates(0:distinct - 1)
        logical :: verified
        character(200) :: more
        integer :: i, variant

        began = seconds_now()
        verified = .true.
        do i = 0, given%repeat * problems(given%size) - 1
            variant = mod(i, distinct)
            call solve(0.1_real64 * variant, rate, found)
            if (i < distinct) first_rates(variant) = rate
            verified = is_right(rate, first_rates(variant), found) .and. verified
        end do
        seconds = seconds_now() - began
        write (more, '(2(a, i0), a, f14.12, 3(a, es9.3))') ' points=', grids(1)%n, ' problems=', &
                problems(given%size), ' rate=', rate, ' grid-error=', found%on_grid, ' error=', found%of_equation, &
                ' promised=', promised(grids(1)%step)
        if (rank == 0) call report('mg', ranks, given, seconds, verified, trim(more))
        status = merge(ok, not_verified, verified)
    end function

end program
