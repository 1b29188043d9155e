/* Finds the version of NumPy that a Python program will import. Each version has other names for processor features. */
#ifndef FULCRUM_NUMPY_VERSION_H
#define FULCRUM_NUMPY_VERSION_H

/*
 * Returns 100 * major + minor, or 0 if the version is unknown. The command may be an interpreter, a script with `#!`, or
 * a program such as env(1) with an interpreter among its arguments.
 */
int numpy_version(char *const *command);

#endif
