/** What a target outside Connect needs to read the topics of a sync, and to write one in the same form. */
export { JsonConverter } from '../converters/json/json-converter.ts'
export { placeholderBytes, placeholderTest } from '../unavailable-value.ts'
export { type Change, decodeAlteration, decodeChange } from './change.ts'
export { cellFormOf } from './compact-cells.ts'
export { CompactRows, isCompact } from './compact-rows.ts'
export { advanceRead, findReadStep, readStepHeader } from './read-steps.ts'
export { replacementHeader, type TableLayout } from './replacement.ts'
export { IncompleteCopyError } from './table-mismatch.ts'
