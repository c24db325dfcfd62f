import { findWeakenings, parseDefaultsName, type Weakening } from '@ottla/platform/internal/defaults'
import { withPrefix } from '../../config/properties.ts'
import { converterSettings } from '../../runtime/pipeline-steps.ts'
import { redact } from '../../runtime/redaction.ts'
import { clientDefaults, taskDefaults } from '../../settings/defaults.ts'
import type { Resolved } from '../secrets.ts'
import type { WorkerBase } from '../worker-parts.ts'

/** Lists the explicit settings, of a connector or of its worker, that weaken the defaults which the connector selects. */
export function listWeakenings(
  { plugins, properties: worker }: WorkerBase,
  { properties: connector, secrets }: Resolved,
): Weakening[] {
  const role = plugins.connectorOf(connector).kind === 'sink' ? 'consumer' : 'producer'
  const converters = (['key', 'value', 'header'] as const).map((part) => ({
    prefix: `${part}.converter.`,
    ...converterSettings(
      { connector, worker },
      `${part}.converter`,
      part === 'header' ? plugins.headerConverters : plugins.converters,
    ),
  }))
  const scopes = [
    { prefix: '', tables: taskDefaults, properties: { ...worker, ...connector } },
    ...plugins.listDefaults(connector).map((scope) => ({ ...scope, properties: withPrefix(connector, scope.prefix) })),
    ...converters,
    {
      prefix: `${role}.override.`,
      tables: clientDefaults[role],
      properties: { ...withPrefix(worker, `${role}.`), ...withPrefix(connector, `${role}.override.`) },
    },
  ]
  return scopes.flatMap(({ prefix, tables, properties }) =>
    findWeakenings(tables, parseDefaultsName(connector.defaults), (name) => properties[name]).map(
      ({ setting, message }) => {
        const owner =
          connector[prefix + setting] === undefined ? `The worker's ${prefix.replace('override.', '')}` : prefix
        return { setting: prefix + setting, message: redact(owner + message, secrets) }
      },
    ),
  )
}
