export { withDetails } from '@ottla/connect-data/internal'
export { REPEATED_HEADER } from '../record.ts'
export { type Alteration, type Change, decodeAlteration, decodeChange, kindOfCaptured, kindOfEvent } from './change.ts'
export { type CellForm, cellFormOf, escapeCell, NULL_CELL } from './compact-cells.ts'
export {
  type CompactLayout,
  CompactRows,
  type CompactValue,
  compactHeader,
  compactSchemaOf,
  isCompact,
} from './compact-rows.ts'
export { CopyCore, type CopyWriter } from './copy-core.ts'
export { CopyRules, type WriteFailure } from './copy-rules.ts'
export { missingRowTimeout } from './missing-rows.ts'
export { advanceRead, endsRead, findReadStep, type ReadStep, readStepHeader, seesWholeReads } from './read-steps.ts'
export { alterationHeader, CASCADE_HEADER, keySchemaOf, readReplacement, type TableLayout } from './replacement.ts'
export { IncompleteCopyError, TableBlockedError, TableMismatchError } from './table-mismatch.ts'
export { OVERTAKEN_WAIT_MS, TableWaits } from './table-waits.ts'
export type { Target } from './target-owners.ts'
