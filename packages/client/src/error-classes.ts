// Not for applications. The bundle of @ottla/testing has its own copy of this package, but takes the files below from
// here, so that it throws the same error classes as the rest of the process. These files must stay small.
export * from './connection/connection-error.ts'
export * from './errors.ts'
export * from './producer/partial-send-error.ts'
