// How a type is represented in JSON. The kinds up to `DECIMAL` are numbers. They are separate constants, because the
// bundler cannot inline the properties of an object.

export const INTEGER = 0
export const BIGINT = 1
export const TIME = 2
export const DOUBLE = 3
export const DECIMAL = 4
export const BOOLEAN = 5
export const STRING = 6
export const BYTES = 7
export const ARRAY = 8
export const MAP = 9
export const STRUCT = 10
/** A map whose keys are not strings. */
export const OTHER_MAP = 11
