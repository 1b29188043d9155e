/* Finds the version of NumPy that a Python program will import. Each version has other names for processor features. */
#ifndef FULCRUM_NUMPY_VERSION_H
#define FULCRUM_NUMPY_VERSION_H

/* Returns 100 * major + minor for an interpreter, or a script with `#!`. Returns 0 if the version is unknown. */
int numpy_version(const char *program);

#endif
