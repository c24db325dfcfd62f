import { exitCode } from '@ottla/app-kit/exit-code'
import {
  applyChanges,
  describeCurrent,
  fileJsonSchema,
  type PlanOptions,
  type PlanSummary,
  preparePlan,
  readDeclaration,
  type Services,
  servicesNeededBy,
  summarizePlan,
} from '@ottla/operations/apply'
import { NodeDisk } from '@ottla/platform/node'
import { InputError, UsageError } from '../errors/user-errors.ts'
import { counted } from '../output/amounts.ts'
import { type OutputFormat, printData } from '../output/format.ts'
import { printable } from '../output/printable.ts'
import { isConfirmed, willAsk } from '../prompts/confirm.ts'
import { type ServiceFlags, withServices } from './apply-services.ts'
import { formatPlan } from './plan-text.ts'

export interface ApplyFlags extends ServiceFlags, PlanOptions {
  readonly var?: readonly string[]
  readonly output: OutputFormat
  readonly check?: boolean
  readonly current?: boolean
  readonly jsonSchema?: boolean
  readonly yes?: boolean
  readonly allowDataLoss?: boolean
  readonly allowKeyMoves?: boolean
  readonly allowWiderAccess?: boolean
}

/** Runs `ottla plan`. */
export async function runPlan(files: readonly string[], flags: ApplyFlags): Promise<void> {
  if (flags.current || flags.jsonSchema) {
    if (files.length > 0 || flags.check || flags.prune)
      throw new UsageError('--current and --json-schema take no files, --check or --prune')
    return flags.current ? printCurrent(flags) : printData(fileJsonSchema(), 'json')
  }
  await withPlan(files, flags, async ({ changes }) => {
    if (flags.check && changes.length > 0) process.exitCode = exitCode.failed
  })
}

/** Runs `ottla apply`. */
export function runApply(files: readonly string[], flags: ApplyFlags): Promise<void> {
  return withPlan(files, flags, async ({ changes }, apply) => {
    if (changes.length === 0) return
    const risks = new Set(changes.flatMap((change) => change.risks.map(({ type }) => type)))
    const allowed = {
      'data-loss': flags.allowDataLoss,
      'key-moves': flags.allowKeyMoves,
      'wider-access': flags.allowWiderAccess,
    }
    const missing = [...risks].filter((type) => !allowed[type]).map((type) => `--allow-${type}`)
    if (missing.length > 0 && !willAsk(flags))
      throw new InputError(
        `nothing was changed; to make the changes that are marked with !, run ottla apply with ${missing.join(' and ')}`,
      )
    const count = counted(changes.length, 'change')
    await isConfirmed(flags, `make ${count}${risks.size > 0 ? ', including those marked with !' : ''}`, 'refuse')
    await apply()
    process.stderr.write(`applied ${count}\n`)
  })
}

/** Prints the plan, and continues with `work` unless the plan has problems. */
async function withPlan(
  files: readonly string[],
  flags: ApplyFlags,
  work: (summary: PlanSummary, apply: () => Promise<void>) => Promise<void>,
): Promise<void> {
  if (files.length === 0) throw new UsageError('give a file or a directory, such as kafka.yaml')
  const declaration = await readDeclaration(new NodeDisk(), files, parseVariables(flags.var), process.env)
  const needs = { needed: servicesNeededBy(declaration), wantsAll: Boolean(flags.prune || flags.undeclared) }
  await withServices(flags, needs, async (services) => {
    const plan = await preparePlan(services, declaration, flags)
    const summary = summarizePlan(plan)
    if (flags.output === 'table') process.stdout.write(formatPlan(summary))
    else printData(summary, flags.output)
    printWarnings(summary.warnings)
    if (summary.changes.some(({ action, kind }) => action === 'delete' && kind === 'topic'))
      printWarnings(describeAbsent(services, 'a deleted topic may be in use there'))
    if (summary.problems.length > 0) throw new InputError([...summary.problems, 'nothing was changed'].join('\n'))
    await work(summary, () => applyChanges(services, plan))
  })
}

function printCurrent(flags: ApplyFlags): Promise<void> {
  return withServices(flags, { needed: [], wantsAll: true }, async (services) => {
    const { file, yaml, warnings } = await describeCurrent(services)
    if (flags.output === 'table' || flags.output === 'yaml') process.stdout.write(yaml)
    else printData(file, flags.output)
    printWarnings([...warnings, ...describeAbsent(services, 'their resources are left out')])
  })
}

function describeAbsent(services: Services, consequence: string): string[] {
  const absent = (['registry', 'connect', 'sql'] as const).filter((service) => services[service] === undefined)
  return absent.length === 0 ? [] : [`no URL is known for ${absent.join(', ')}, so ${consequence}`]
}

function printWarnings(warnings: readonly string[]): void {
  for (const warning of warnings) process.stderr.write(`warning: ${printable(warning)}\n`)
}

function parseVariables(definitions: readonly string[] = []): Record<string, string> {
  const entries = definitions.map((definition) => {
    const [, name, value] = /^([A-Z_][A-Z0-9_]*)=(.*)$/s.exec(definition) ?? []
    if (name === undefined) throw new UsageError('--var takes NAME=value, with the name in upper case')
    return [name, value]
  })
  return Object.fromEntries(entries)
}
