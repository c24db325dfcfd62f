import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import {
  type CutFindings,
  planCut,
  planScan,
  planSegment,
  planStart,
  type RecoveryRules,
  type SegmentScan,
} from './recovery-plan.ts'

const page = readFileSync(new URL('../../../../docs/internals/recovery.md', import.meta.url), 'utf8')

/** The page has every case of these tests as a table row. */
function expectCase(situation: string, outcome: string, expected: string): void {
  expect(outcome).toBe(expected)
  expect(page).toContain(`| ${situation} | \`${expected}\` |`)
}

const crashed: RecoveryRules = {
  wasCleanShutdown: false,
  recoveryPoint: 10,
  logStartOffset: 0,
  highWatermark: 10,
  config: { isCompacted: false, isTiered: true },
}
const compacted = { config: { isCompacted: true } }
const metadata = { onDamage: 'reject' } as const
const afterGap = { position: 700, baseOffset: 15, nextOffset: 16 }
const survivor = { offset: 21, position: 900, path: '0.log' }

it('reads the segments from the recovery point after a crash, and only the last one after a clean shutdown', () => {
  const firstOf = (rules: Partial<RecoveryRules>) => planScan({ ...crashed, ...rules }, [5, 10, 20])
  const rules = [{}, { recoveryPoint: 9 }, { recoveryPoint: 'lost' }, { wasCleanShutdown: true }] as const
  expect(rules.map(firstOf)).toEqual([1, 0, 0, 2])
})

it.each<[string, Partial<RecoveryRules>, Partial<SegmentScan>, string]>([
  ['All batches are valid', {}, {}, 'keep'],
  ['A crash has torn the last batch', {}, { tail: 'other' }, 'cut at 20'],
  ['Preallocated zeros follow the last batch', {}, { tail: 'zeros' }, 'trim'],
  ['Zeros follow, below the recovery point', { recoveryPoint: 25 }, { tail: 'zeros' }, 'cut at 20'],
  ['Zeros follow, and the next segment begins at 20', {}, { tail: 'zeros', nextBaseOffset: 20 }, 'trim'],
  ['Zeros follow, and the next segment begins at 30', {}, { tail: 'zeros', nextBaseOffset: 30 }, 'cut at 20'],
  ['Zeros follow in the metadata log', { onDamage: 'reject' }, { tail: 'zeros' }, 'cut at 20'],
  ['The next segment begins at 30', {}, { nextBaseOffset: 30 }, 'cut at 20'],
  ['That gap is below the recovery point', { recoveryPoint: 30 }, { nextBaseOffset: 30 }, 'keep'],
  ['That gap is in a compacted log', compacted, { nextBaseOffset: 30 }, 'keep'],
  [
    'That gap is in a compacted log with `unsynced-rolls.tmp`',
    compacted,
    { nextBaseOffset: 30, hasUnsyncedRolls: true },
    'cut at 20',
  ],
  ['That gap is in a log whose recovery point is lost', { recoveryPoint: 'lost' }, { nextBaseOffset: 30 }, 'keep'],
  ['The gap is wider than any segment, as in a copied log', {}, { nextBaseOffset: 2 ** 32 }, 'keep'],
  ['The last batch follows a gap from 15', {}, { afterGap }, 'keep'],
  ['That batch overlaps the next segment', {}, { afterGap, nextBaseOffset: 16 }, 'cut-and-repeat at 15'],
  [
    'That batch is followed by a lower offset',
    {},
    { afterGap, isOutOfOrder: true, tail: 'other' },
    'cut-and-repeat at 15',
  ],
  [
    'Without its gap, that batch would end where a clean shutdown did',
    { wasCleanShutdown: true, recoveryPoint: 16 },
    { afterGap },
    'cut-and-repeat at 15',
  ],
])('plans a segment: %s', (situation, rules, scan, expected) => {
  const valid = { end: 800, nextOffset: 20, damage: undefined, afterGap: undefined, isOutOfOrder: false }
  const last = { tail: 'nothing', nextBaseOffset: undefined, hasUnsyncedRolls: false } as const
  const plan = planSegment({ ...crashed, ...rules }, { ...valid, ...last, ...scan })
  expectCase(situation, 'cut' in plan ? `${plan.action} at ${plan.cut.endOffset}` : plan.action, expected)
})

it.each<[string, Partial<RecoveryRules>, Partial<CutFindings>, string]>([
  ['Nothing valid follows', {}, {}, 'no-records, crash'],
  ['Valid batches follow', {}, { survivor }, 'uncommitted-records, crash'],
  ['Valid batches follow, below the high watermark', { highWatermark: 25 }, { survivor }, 'committed-records, crash'],
  ['The damage is below the recovery point', { recoveryPoint: 25 }, {}, 'committed-records, corruption'],
  [
    'Valid batches follow, after a clean shutdown',
    { wasCleanShutdown: true },
    { survivor },
    'committed-records, corruption',
  ],
  ['Metadata log: nothing valid follows', metadata, {}, 'no-records, crash'],
  [
    'Metadata log: valid batches follow an unwritten sector',
    metadata,
    { survivor, isTornWrite: true },
    'uncommitted-records, crash',
  ],
  ['Metadata log: valid batches follow otherwise', metadata, { survivor }, 'reject'],
  ['Metadata log: a snapshot has later records', metadata, { snapshotOffset: 25 }, 'reject'],
  ['Metadata log: the shutdown was clean', { ...metadata, wasCleanShutdown: true }, {}, 'reject'],
])('plans a cut: %s', (situation, rules, findings, expected) => {
  const found = { survivor: undefined, isTornWrite: false, snapshotOffset: 0, ...findings }
  const plan = planCut({ ...crashed, ...rules }, { sizeBytes: 800, endOffset: 20, damage: 'wrong checksum' }, found)
  expectCase(situation, plan.action === 'reject' ? 'reject' : `${plan.removes}, ${plan.cause}`, expected)
})

it.each<[string, Partial<RecoveryRules>, [number, number], string]>([
  ['The log is not tiered', { config: { isCompacted: false } }, [5, 5], 'local 100'],
  ['DeleteRecords has reached 120', {}, [120, 120], 'local 120'],
  ['Both files say 5', {}, [5, 5], 'local 100, remote 5'],
  ['The epochs begin at 50, after a compaction gap', {}, [5, 50], 'local 100, remote 5'],
  [
    'The same after a crash, if a release without tiered storage may have run',
    { logStartWriter: 'unknown' },
    [5, 50],
    'local 100, remote 50',
  ],
  ['The checkpoint is lost, and the epochs begin at 50', { logStartOffset: 'lost' }, [0, 50], 'local 100, remote 50'],
  ['The epochs begin at 100', {}, [5, 100], 'local 100, remote 5, epochs lost'],
  [
    "A release without tiered storage may have checkpointed its leader's local start, 120",
    { logStartWriter: 'unknown' },
    [120, 5],
    'local 120, remote 0, epochs lost',
  ],
])('plans the start: %s', (situation, rules, [storedOffset, firstEpochOffset], expected) => {
  const plan = planStart({ ...crashed, ...rules }, { storedOffset, firstEpochOffset, firstSegmentOffset: 100 })
  const remote = plan.remoteStartOffset === undefined ? '' : `, remote ${plan.remoteStartOffset}`
  expectCase(
    situation,
    `local ${plan.logStartOffset}${remote}${plan.areRemoteEpochsLost ? ', epochs lost' : ''}`,
    expected,
  )
})
