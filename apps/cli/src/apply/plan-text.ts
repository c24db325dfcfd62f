import type { PlanSummary } from '@ottla/operations/apply'
import { printable } from '../output/printable.ts'

const SIGNS = { create: '+', update: '~', delete: '-' }
const RISK_LABELS = { 'data-loss': 'can lose data', 'key-moves': 'moves keys', 'wider-access': 'widens access' }

/** Formats the changes of a plan, with one line for each resource and each of its differences. */
export function formatPlan({ changes, undeclared, problems }: PlanSummary): string {
  const lines = changes.flatMap(({ action, kind, name, differences, risks, isDeferred }) => [
    `${SIGNS[action]} ${kind} ${name}${isDeferred ? ' (checked when it is applied)' : ''}`,
    ...differences.map(
      ({ field, from, to }) => `    ${field}: ${from === null ? '' : `${from} -> `}${to ?? '(removed)'}`,
    ),
    ...risks.map(({ type, reason }) => `    ! ${RISK_LABELS[type]}: ${reason}`),
  ])
  const others = undeclared.map(({ kind, name }) => `? ${kind} ${name} (not declared; left alone)`)
  const counts = Object.keys(SIGNS).map(
    (action) => `${changes.filter((one) => one.action === action).length} to ${action}`,
  )
  const total = changes.length > 0 ? [counts.join(', ')] : problems.length > 0 ? [] : ['no changes']
  return [...lines, ...others, ...total].map((line) => `${printable(line)}\n`).join('')
}
