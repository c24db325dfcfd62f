// Not for applications. The bundle of @ottla/testing has its own copy of this package, but takes the files below from
// here, so that it throws the same error classes as the rest of the process. These files must stay small.
export * from './disk/disk.ts'
export * from './network.ts'
export * from './transient.ts'
