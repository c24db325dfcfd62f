import { readTextFile } from '@ottla/app-kit/text-file'
import type { Client } from '@ottla/client'
import {
  activeState,
  applyOffsetReset,
  findShareGroup,
  type GroupKind,
  type NewOffset,
  planOffsetReset,
  type ResetTarget,
} from '@ottla/operations'
import { pushAll } from '@ottla/platform'
import { withClient } from '../connection/cluster-access.ts'
import { InputError, UsageError } from '../errors/report.ts'
import { printData } from '../output/format.ts'
import { printNotice } from '../output/status-line.ts'
import { kafkaTable } from './group-table.ts'
import { datetimeMs, durationMs, type OffsetLine, offsetLines, topicScope } from './reset-arguments.ts'
import { type ChosenGroups, chosenGroups } from './select-groups.ts'

export interface ResetOptions extends ChosenGroups {
  readonly topic?: readonly string[]
  readonly allTopics?: boolean
  readonly toEarliest?: boolean
  readonly toLatest?: boolean
  readonly toCurrent?: boolean
  readonly toOffset?: number
  readonly shiftBy?: number
  readonly toDatetime?: string
  readonly byDuration?: string
  readonly fromFile?: string
  readonly dryRun?: boolean
  readonly execute?: boolean
  readonly export?: boolean
}

/** The options that determine the new offsets. */
export type PlanOptions = Omit<ResetOptions, keyof ChosenGroups> & GroupKind

/** Runs `ottla groups reset-offsets`, which prints the new offsets and applies them only with `--execute`. */
export async function resetOffsets(options: ResetOptions): Promise<void> {
  const { dryRun = false, execute = false, output } = options
  if (dryRun && execute) throw new UsageError('groups reset-offsets: give one of --dry-run and --execute')
  const goal = goalOf(options)
  checkScope(options, goal)
  await withClient(options, async (client) => {
    const groupIds = (await chosenGroups(client, 'reset-offsets', options)).sort()
    const plans: NewOffset[] = []
    const kinds = new Map<string, GroupKind>()
    for (const groupId of groupIds) {
      const kind = { share: options.share === true || (await findShareGroup(client, groupId)) !== undefined }
      kinds.set(groupId, kind)
      await rejectActiveGroup(client, groupId, kind)
      pushAll(
        plans,
        await planFor(client, groupId, {
          options: { ...options, ...kind },
          goal,
          isOnlyGroup: groupIds.length === 1,
        }),
      )
    }
    if (plans.length === 0) process.stderr.write('there are no offsets to reset (ottla groups list shows the groups)\n')
    if (execute) for (const [groupId, kind] of kinds) await applyOffsetReset(client, groupId, plans, kind)
    else if (!dryRun) process.stderr.write('nothing is changed without --execute\n')
    printPlans(plans, { isExport: options.export === true, hasManyGroups: groupIds.length > 1, output })
  })
}

type Goal = ResetTarget | { readonly kind: 'file'; readonly lines: readonly OffsetLine[] }

/**
 * Plans the offset reset that the flags describe for one group. Lines of the offsets file that name no group apply only
 * if a single group is reset.
 */
export function planFor(
  client: Client,
  groupId: string,
  { options, goal, isOnlyGroup }: { options: PlanOptions; goal: Goal; isOnlyGroup: boolean },
): Promise<NewOffset[]> {
  const common = { share: options.share === true, onAdjusted: printNotice }
  if (goal.kind === 'file') {
    const offsets = goal.lines.filter(({ group }) => group === groupId || (group === undefined && isOnlyGroup))
    return planOffsetReset(client, groupId, { ...common, offsets })
  }
  const scopes = (options.topic ?? []).map(topicScope)
  return planOffsetReset(client, groupId, { ...common, target: goal, topics: options.allTopics ? 'committed' : scopes })
}

export function goalOf(options: PlanOptions): Goal {
  const { toEarliest, toLatest, toCurrent, toOffset, shiftBy, toDatetime, byDuration, fromFile } = options
  const goals: Goal[] = []
  if (toEarliest) goals.push({ kind: 'earliest' })
  if (toLatest) goals.push({ kind: 'latest' })
  if (toCurrent) goals.push({ kind: 'current' })
  if (toOffset !== undefined) goals.push({ kind: 'offset', by: toOffset })
  if (shiftBy !== undefined) goals.push({ kind: 'shift', by: shiftBy })
  if (fromFile !== undefined) goals.push({ kind: 'file', lines: offsetLines(readText(fromFile), fromFile) })
  if (toDatetime !== undefined) goals.push({ kind: 'time', ms: datetimeMs(toDatetime) })
  if (byDuration !== undefined) goals.push({ kind: 'age', ms: durationMs(byDuration) })
  if (goals.length === 1) return goals[0]!
  throw new UsageError(
    'groups reset-offsets: give one of --to-earliest, --to-latest, --to-current, --to-offset, --shift-by, --to-datetime, ' +
      '--by-duration and --from-file',
  )
}

function checkScope({ topic = [], allTopics = false }: ResetOptions, { kind }: Goal): void {
  const isGiven = allTopics || topic.length > 0
  if (kind === 'file' ? isGiven : allTopics === topic.length > 0) {
    throw new UsageError('groups reset-offsets: give either --topic or --all-topics, or --from-file without them')
  }
}

function readText(path: string): string {
  try {
    return readTextFile(path).text
  } catch (error) {
    throw new InputError((error as Error).message, { cause: error })
  }
}

/** Throws if the group has members, because they would keep their positions and overwrite the new offsets. */
async function rejectActiveGroup(client: Client, groupId: string, kind: GroupKind): Promise<void> {
  const state = await activeState(client, groupId, kind)
  if (state === undefined) return
  throw new InputError(
    `offsets of group '${groupId}' can be reset only when it has no members, and its state is ${state}`,
  )
}

export function printPlans(
  plans: readonly NewOffset[],
  { isExport, hasManyGroups, output }: { isExport: boolean; hasManyGroups: boolean; output: ChosenGroups['output'] },
): void {
  if (isExport) {
    for (const { group, topic, partition, newOffset } of plans) {
      process.stdout.write(`${hasManyGroups ? `${group},` : ''}${topic},${partition},${newOffset}\n`)
    }
    return
  }
  if (output !== 'table') {
    printData(plans, output)
    return
  }
  const columns = [
    { title: 'GROUP', width: 15, cell: ({ group }: NewOffset) => group },
    { title: 'TOPIC', width: 15, cell: ({ topic }: NewOffset) => topic },
    { title: 'PARTITION', width: 10, cell: ({ partition }: NewOffset) => partition },
    { title: 'NEW-OFFSET', width: 0, cell: ({ newOffset }: NewOffset) => newOffset },
  ]
  process.stdout.write(`\n${kafkaTable(columns, plans)}`)
}
