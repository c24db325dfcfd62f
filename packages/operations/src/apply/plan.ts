import { InputError } from '@ottla/record-io'
import { HIDDEN_SECRET } from '../security/connect-secrets.ts'
import type { Adapter, Findings, PlanOptions, ResourceKind, Services, Step } from './adapter.ts'
import type { Declaration, Place } from './declaration.ts'
import { dependenciesFirst } from './dependency-order.ts'
import { Graph, idOf } from './graph.ts'
import { addSilentServers, planDeletions } from './prune.ts'
import { adapters, readSnapshot } from './snapshot.ts'

export interface PlannedStep {
  readonly adapter: Adapter
  readonly step: Step
}

export interface Plan {
  readonly declaration: Declaration
  readonly options: PlanOptions
  /** In the order in which they are applied. */
  readonly steps: readonly PlannedStep[]
  /** The existing resources that the files do not declare and that are kept, if they were asked for. */
  readonly undeclared: readonly { readonly kind: ResourceKind; readonly name: string }[]
  /** The steps that depend on a planned resource, and are therefore checked when they are applied. */
  readonly deferred: Set<Step>
  readonly warnings: string[]
  /** A plan with a problem cannot be applied. */
  readonly problems: string[]
}

/** Reads the cluster, plans the changes, and asks the servers whether they would accept them. Changes nothing. */
export async function preparePlan(
  services: Services,
  declaration: Declaration,
  options: PlanOptions = {},
): Promise<Plan> {
  if (options.prune && declaration.prefixes.length === 0)
    throw new InputError(
      '--prune deletes only within declared prefixes; add a list such as prefixes: [shop.] to the file',
    )
  const notes = { declaration, warnings: [...declaration.warnings], problems: [] }
  const findings = findingsOf(notes)
  const listsOthers = options.prune || options.undeclared
  const snapshot = await readSnapshot(services, declaration, listsOthers ? 'names' : 'declared', notes.warnings)
  const read = adapters.filter(({ kind }) => snapshot.has(kind))
  const graph = new Graph()
  for (const { kind, uses } of read)
    for (const one of uses?.(declaration, snapshot.get(kind)) ?? []) graph.add({ ...one, kind })
  const deferred = new Set<Step>()
  const context = {
    ...findings,
    hasWriter: (topic: string) => graph.writersOf(topic).length > 0,
    defer: (step: Step) => deferred.add(step),
  }
  const changes = new Map<string, PlannedStep>()
  for (const adapter of read) {
    const steps = adapter.plan(declaration, snapshot.get(adapter.kind), options, findings)
    if (steps.length > 0) await adapter.check?.(services, steps, context)
    for (const step of steps) changes.set(idOf({ kind: adapter.kind, name: step.name }), { adapter, step })
  }
  const steps = dependenciesFirst(changes.keys(), (id) => graph.dependenciesOf(id)).flatMap(
    (id) => changes.get(id) ?? [],
  )
  if (!listsOthers) return { ...notes, options, steps, undeclared: [], deferred }
  addSilentServers(graph, services, snapshot)
  const { deletions, kept } = planDeletions(declaration, snapshot, graph, options, findings)
  return { ...notes, options, steps: [...steps, ...deletions], undeclared: options.undeclared ? kept : [], deferred }
}

function findingsOf({
  declaration,
  problems,
  warnings,
}: Pick<Plan, 'declaration' | 'problems' | 'warnings'>): Findings {
  const lineOf = (at: Place | undefined, message: string) => `${at ? `${at()}: ` : ''}${declaration.redact(message)}`
  return {
    problem: (at, message) => problems.push(lineOf(at, message)),
    warn: (at, message) => warnings.push(lineOf(at, message)),
  }
}

/** Returns a plan as plain data without secrets, for printing. */
export function summarizePlan({ declaration, steps, deferred, undeclared, warnings, problems }: Plan) {
  const redact = (text: string | undefined) => (text === undefined ? null : declaration.redact(text))
  const changes = steps.map(({ adapter: { kind }, step }) => ({
    action: step.action,
    kind,
    // Whoever confirms a deletion must see what it deletes.
    name: step.action === 'delete' && kind !== 'sql' ? step.name : declaration.redact(step.label ?? step.name),
    differences: step.differences.map(({ field, from, to }) => {
      if (['sql', 'connector', 'sync', 'view'].includes(kind)) return { field, from: redact(from), to: redact(to) }
      const template = declaration.templates.get(`${field}=${to}`)
      // The earlier value probably came from the environment too.
      return { field, from: (template && from ? HIDDEN_SECRET : from) ?? null, to: template ?? to ?? null }
    }),
    risks: (step.risks ?? []).map(({ type, reason }) => ({ type, reason: declaration.redact(reason) })),
    isDeferred: deferred.has(step),
  }))
  return { changes, undeclared, warnings, problems }
}

export type PlanSummary = ReturnType<typeof summarizePlan>
