! cg: computes the smallest eigenvalue of a large sparse matrix by inverse power iteration. Each step solves a linear
! system by conjugate gradients. Each rank has a part of the rows. The ranks gather the whole vector for each product,
! so they communicate often. The idea is that of the kernel CG of the NAS parallel benchmarks, but the matrix, the
! random generator and the verification are different.
!
! The matrix is shift * I + L, where L is the Laplacian of a random graph with weights: each of several random
! permutations connects i with its image. So the matrix is symmetric and positive definite, and each rank can create its
! rows without the others. The result is known: L * (1, ..., 1) = 0, so the smallest eigenvalue is the shift.
!
! The program verifies the residual of each system, because the next system would correct an error in the previous one.
! It also verifies the eigenvalue, and that the eigenvector is constant. The iteration is repeated with other start
! vectors, because there is little to compute after an iteration has converged. The first estimate of the eigenvalue is
! still far from the result. It depends on the whole matrix, and is the same for any number of ranks.
module cg_matrix
    use, intrinsic :: iso_fortran_env, only: int32, int64, real64
    implicit none
    private
    public :: matrix, matrix_make, matrix_times, share, chance

    real(real64), parameter, public :: shift = 1

    ! Contains the rows first + 1 to first + rows of n. All entries outside the diagonal are negative. The weights are
    ! their absolute values.
    type :: matrix
        integer :: n, first, rows, degree, ranks
        integer(int32), allocatable :: columns(:, :)
        real(real64), allocatable :: weights(:, :), diagonal(:)
    end type

    integer(int64), parameter :: prime = 2147483647_int64

contains

    ! Returns the first row of a rank, counted from 0.
    pure function share(n, rank, ranks) result(first)
        integer, intent(in) :: n, rank, ranks
        integer :: first

        first = n / ranks * rank + min(rank, mod(n, ranks))
    end function

    ! Returns a number from 0 to 1 that is computed from two others. All products are below 2**62, so that integers do
    ! not overflow.
    pure function chance(a, b) result(value)
        integer, intent(in) :: a, b
        real(real64) :: value
        integer(int64) :: x
        integer :: i

        x = mod(48271_int64 * a + 69621_int64 * b + 12345_int64, prime)
        do i = 1, 4
            x = mod(x * x + 1013904223_int64 + i * (b + 1_int64), prime)
        end do
        value = real(x + 1, real64) / real(prime, real64)
    end function

    ! Returns the permutation i -> (factor * i + offset) mod n. It is a permutation because n is a power of two and the
    ! factor is odd.
    pure subroutine permutation(number, n, factor, offset)
        integer, intent(in) :: number, n
        integer(int64), intent(out) :: factor, offset

        factor = 2 * int(chance(number, 1) * (n / 2 - 1), int64) + 1
        offset = int(chance(number, 2) * (n - 1), int64)
    end subroutine

    ! Returns the inverse of an odd factor modulo n. Newton's iteration doubles the number of correct bits in each step.
    ! It begins with 3 correct bits, because an odd number is its own inverse modulo 8.
    pure function inverse(factor, n) result(x)
        integer(int64), intent(in) :: factor
        integer, intent(in) :: n
        integer(int64) :: x
        integer :: i

        x = mod(factor, int(n, int64))
        do i = 1, 5
            x = modulo(x * modulo(2 - factor * x, int(n, int64)), int(n, int64))
        end do
    end function

    subroutine matrix_make(a, n, permutations, rank, ranks)
        type(matrix), intent(out) :: a
        integer, intent(in) :: n, permutations, rank, ranks
        integer(int64) :: factor, offset, back
        integer :: row, i, k, from

        a%n = n
        a%ranks = ranks
        a%first = share(n, rank, ranks)
        a%rows = share(n, rank + 1, ranks) - a%first
        a%degree = 2 * permutations
        allocate (a%columns(a%degree, a%rows), a%weights(a%degree, a%rows), a%diagonal(a%rows))
        do k = 1, permutations
            call permutation(k, n, factor, offset)
            back = inverse(factor, n)
            do row = 1, a%rows
                i = a%first + row - 1
                from = int(modulo(back * modulo(i - offset, int(n, int64)), int(n, int64)))
                a%columns(2 * k - 1, row) = int(mod(factor * i + offset, int(n, int64))) + 1
                a%weights(2 * k - 1, row) = chance(i, k + 2)
                a%columns(2 * k, row) = from + 1
                a%weights(2 * k, row) = chance(from, k + 2)
            end do
        end do
        do row = 1, a%rows
            a%diagonal(row) = shift + sum(a%weights(:, row))
        end do
    end subroutine

    ! Computes the rank's rows of the product with a complete vector.
    pure subroutine matrix_times(a, whole, product)
        type(matrix), intent(in) :: a
        real(real64), intent(in) :: whole(:)
        real(real64), intent(out) :: product(:)
        real(real64) :: value
        integer :: row, entry

        do row = 1, a%rows
            value = a%diagonal(row) * whole(a%first + row)
            do entry = 1, a%degree
                value = value - a%weights(entry, row) * whole(a%columns(entry, row))
            end do
            product(row) = value
        end do
    end subroutine

end module

module cg_solver
    use, intrinsic :: iso_fortran_env, only: real64
    use mpi_f08
    use cg_matrix
    implicit none
    private
    public :: outcome, eigenvalue

    integer, parameter :: steps = 12       ! each step makes the estimate about 100 times better
    integer, parameter :: iterations = 25  ! of conjugate gradients in each step

    ! The residual is the largest residual of all steps.
    type :: outcome
        real(real64) :: first_estimate = 0, estimate = 0, residual = 0, unevenness = 0
    end type

contains

    function dot(x, y) result(total)
        real(real64), intent(in) :: x(:), y(:)
        real(real64) :: own, total

        own = dot_product(x, y)
        call MPI_Allreduce(own, total, 1, MPI_DOUBLE_PRECISION, MPI_SUM, MPI_COMM_WORLD)
    end function

    subroutine gather(a, part, whole)
        type(matrix), intent(in) :: a
        real(real64), intent(in) :: part(:)
        real(real64), intent(inout) :: whole(:)
        integer :: counts(a%ranks), places(a%ranks), i

        do i = 1, a%ranks
            places(i) = share(a%n, i - 1, a%ranks)
            counts(i) = share(a%n, i, a%ranks) - places(i)
        end do
        call MPI_Allgatherv(part, size(part), MPI_DOUBLE_PRECISION, whole, counts, places, MPI_DOUBLE_PRECISION, &
                MPI_COMM_WORLD)
    end subroutine

    ! Solves a * z = x, beginning with z = 0. The number of iterations does not depend on rounding.
    subroutine solve(a, x, z, whole)
        type(matrix), intent(in) :: a
        real(real64), intent(in) :: x(:)
        real(real64), intent(out) :: z(:)
        real(real64), intent(inout) :: whole(:)
        real(real64), allocatable :: r(:), p(:), q(:)
        real(real64) :: rho, last, alpha
        integer :: i

        allocate (r(size(x)), p(size(x)), q(size(x)))
        z = 0
        r = x
        p = x
        rho = dot(r, r)
        do i = 1, iterations
            call gather(a, p, whole)
            call matrix_times(a, whole, q)
            alpha = rho / dot(p, q)
            z = z + alpha * p
            r = r - alpha * q
            last = rho
            rho = dot(r, r)
            if (rho <= tiny(rho)) exit
            p = r + rho / last * p
        end do
    end subroutine

    ! Returns the norm of x - a * z.
    function residual_of(a, x, z, whole) result(norm)
        type(matrix), intent(in) :: a
        real(real64), intent(in) :: x(:), z(:)
        real(real64), intent(inout) :: whole(:)
        real(real64) :: norm
        real(real64), allocatable :: product(:)

        allocate (product(size(x)))
        call gather(a, z, whole)
        call matrix_times(a, whole, product)
        norm = sqrt(dot(x - product, x - product))
    end function

    ! Computes the eigenvalue, beginning with the start vector that has this number.
    function eigenvalue(a, start) result(found)
        type(matrix), intent(in) :: a
        integer, intent(in) :: start
        type(outcome) :: found
        real(real64), allocatable :: x(:), z(:), whole(:)
        real(real64) :: largest
        integer :: i

        allocate (x(a%rows), z(a%rows), whole(a%n))
        x = [(chance(a%first + i, -start) - 0.3_real64, i = 1, a%rows)]
        x = x / sqrt(dot(x, x))
        do i = 1, steps
            call solve(a, x, z, whole)
            found%estimate = 1 / dot(x, z)
            if (i == 1) found%first_estimate = found%estimate
            found%residual = max(found%residual, residual_of(a, x, z, whole))
            x = z / sqrt(dot(z, z))
        end do
        call gather(a, x, whole)
        largest = maxval(whole)
        found%unevenness = (largest - minval(whole)) / largest
    end function

end module

program cg
    use, intrinsic :: iso_fortran_env, only: error_unit, real64
    use mpi_f08
    use kernel
    use cg_matrix
    use cg_solver
    implicit none

    ! Per problem size: binary logarithm of the number of rows, number of permutations, and number of start vectors.
    integer, parameter :: log_rows(4) = [14, 17, 18, 20], permutations(4) = [8, 12, 16, 16]
    integer, parameter :: starts(4) = [2, 12, 15, 3]
    real(real64), parameter :: max_error = 1e-10_real64, max_unevenness = 1e-4_real64

    type(arguments) :: given
    integer :: rank, ranks, status

    call MPI_Init()
    call MPI_Comm_rank(MPI_COMM_WORLD, rank)
    call MPI_Comm_size(MPI_COMM_WORLD, ranks)
    given = read_arguments()
    status = bad_arguments
    if (given%size > 0) then
        status = run()
    else if (rank == 0) then
        call refuse('cg')
    end if
    call MPI_Finalize()
    call leave(status)

contains

    function is_right(found) result(right)
        type(outcome), intent(in) :: found
        logical :: right

        right = abs(found%estimate - shift) <= max_error .and. found%residual <= max_error &
                .and. found%unevenness <= max_unevenness
        if (.not. right .and. rank == 0) then
            write (error_unit, '(a, es23.16, 2(a, es9.2))') 'cg: the eigenvalue is 1, found ', found%estimate, &
                    ', residual ', found%residual, ', unevenness ', found%unevenness
        end if
    end function

    function run() result(status)
        integer :: status
        type(matrix) :: a
        type(outcome) :: found
        real(real64) :: began, seconds
        logical :: verified
        character(200) :: more
        integer :: i, n

        began = seconds_now()
        n = 2**log_rows(given%size)
        call matrix_make(a, n, permutations(given%size), rank, ranks)
        verified = .true.
        do i = 1, given%repeat * starts(given%size)
            found = eigenvalue(a, mod(i, starts(given%size)))
            verified = is_right(found) .and. verified
        end do
        seconds = seconds_now() - began
        write (more, '(3(a, i0), 2(a, f14.12))') ' rows=', n, ' entries=', (a%degree + 1) * n, ' starts=', &
                starts(given%size), ' first=', found%first_estimate, ' eigenvalue=', found%estimate
        if (rank == 0) call report('cg', ranks, given, seconds, verified, trim(more))
        status = merge(ok, not_verified, verified)
    end function

end program
