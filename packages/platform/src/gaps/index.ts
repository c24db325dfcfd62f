export { formatGap, freeTextGap, type Gap, type GapPolicy } from './gap.ts'
export {
  countGaps,
  type GapEntry,
  GapLedger,
  type GapLedgerOptions,
  type GapListing,
  gapMetrics,
} from './gap-ledger.ts'
export { type GapCode, type GapKind, gapKinds, gapSections } from './gap-table.ts'
export type { WorkStatus } from './work-status.ts'
