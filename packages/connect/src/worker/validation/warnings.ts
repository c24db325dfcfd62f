/** The warnings about a connector's config, for its validation, its status and the log. */
import { messageOf, shorten } from '@ottla/platform'
import { formatGap, type GapCode } from '@ottla/platform/gaps'
import { checkChangeSupport } from '../../changes/change-support.ts'
import type { SettingWarning } from '../../define/connector.ts'
import { describePipeline } from '../../runtime/pipeline-steps.ts'
import { redact } from '../../runtime/redaction.ts'
import { policyOf } from '../../runtime/task-gaps.ts'
import { parseTaskSettings } from '../../settings/worker-settings.ts'
import type { Resolved } from '../secrets.ts'
import { callConnector, type WorkerBase } from '../worker-parts.ts'
import { checkSinkPipeline, checkSourcePipeline } from './pipeline-check.ts'

/** A remark on a setting that does not keep a connector from running. */
export interface ValidationWarning {
  readonly setting: string
  readonly message: string
  /** Set if the warning is about a gap that the config can cause. */
  readonly code?: GapCode
  readonly subject?: string
  /** Whether every record will fail. */
  readonly failsRecords?: boolean
}

/** A status is one record of the status topic, so its warnings are bounded. */
const SHOWN_MAX = 50
const MESSAGE_LENGTH_MAX = 1_000

/** Checks the connector's pipeline, and asks the connector for its own warnings. It never rejects, but passes a failure to `onFailure`. */
export async function askForWarnings(
  base: WorkerBase,
  resolved: Resolved,
  onFailure?: (error: unknown) => void,
): Promise<ValidationWarning[]> {
  const { properties, secrets } = resolved
  const plugin = base.plugins.connectorOf(properties)
  const pipeline = describePipeline(base.plugins, { connector: properties, worker: base.properties })
  const given = await callConnector(base, resolved, async (context) => [
    ...(plugin.kind === 'sink' ? checkSinkPipeline : checkSourcePipeline)(pipeline, plugin.needs?.(properties)),
    ...(plugin.kind === 'sink' ? checkChangeSupport(plugin.applies?.(properties), pipeline) : []),
    ...((await plugin.warnings?.(properties, { ...context, pipeline })) ?? []),
  ]).catch((error: unknown): SettingWarning[] => {
    onFailure?.(error)
    return [{ setting: 'connector.class', message: `The connector could not finish its checks: ${messageOf(error)}` }]
  })
  const show = (text: string) => shorten(redact(text, secrets), MESSAGE_LENGTH_MAX)
  return given.map(({ setting, ...warning }) =>
    'gap' in warning
      ? { setting, message: show(formatGap(warning.gap)), code: warning.gap.code, subject: show(warning.gap.subject) }
      : { setting, ...warning, message: show(warning.message) },
  )
}

/** Returns the error of validation for a warning about a gap that the user has chosen to stop at. */
export function errorOfWarning(
  { properties: worker }: WorkerBase,
  { properties: connector }: Resolved,
  { message, code, subject }: ValidationWarning,
): string | undefined {
  if (code === undefined || policyOf(worker, connector) !== 'stop') return undefined
  const accepted = parseTaskSettings(worker, connector)['validation.accepted.gaps']
  if (accepted.includes(code) || accepted.includes(`${code}:${subject}`)) return undefined
  return `${message}. This is an error because task.on.gap is stop. To accept it, add ${code} to validation.accepted.gaps`
}

/** Formats the warnings for a connector's status trace. */
export function formatWarnings(warnings: readonly ValidationWarning[]): string[] {
  const lines = warnings.slice(0, SHOWN_MAX).map(({ message }) => `Warning: ${message}`)
  const left = warnings.length - lines.length
  return left > 0 ? [...lines, `Warning: ottla connect validate lists ${left} more.`] : lines
}
