import { changeConfig } from '../registry/config.ts'
import { changeMode } from '../registry/mode.ts'
import { RegistryError } from '../registry/registry-error.ts'
import { deleteSettings, effectiveSettings, type SettingsKind } from '../registry/settings.ts'
import { checkSubject } from '../registry/subject.ts'
import type { SchemaStore } from '../schema-registry.ts'
import { type Call, isSet, type Route, type Routes } from './call.ts'

export function settingsRoutes(registry: SchemaStore): Routes {
  const { state } = registry
  const get =
    (kind: SettingsKind): Route =>
    (call) => {
      const subject = subjectOf(call)
      const own = state.settings(kind, subject)
      if (subject === null || isSet(call.query, 'defaultToGlobal')) return effectiveSettings(state, kind, subject)
      if (own !== undefined) return own
      const text = `Subject '${subject}' has no ${kind.toLowerCase()} of its own; defaultToGlobal=true returns the one that applies`
      throw new RegistryError(kind === 'CONFIG' ? 'subjectLevelNotFound' : 'subjectModeNotFound', text)
    }
  const remove =
    (kind: SettingsKind): Route =>
    (call) =>
      registry.change(() =>
        deleteSettings(state, kind, { subject: subjectOf(call), recursive: isSet(call.query, 'recursive') }),
      )
  const putConfig: Route = (call) => registry.change(() => changeConfig(state, subjectOf(call), call.body))
  const putMode: Route = (call) => {
    const request = { mode: call.body.mode, force: isSet(call.query, 'force') }
    return registry.change(() => changeMode(state, subjectOf(call), request))
  }
  return {
    'GET /config': get('CONFIG'),
    'PUT /config': putConfig,
    'DELETE /config': remove('CONFIG'),
    'GET /config/:subject': get('CONFIG'),
    'PUT /config/:subject': putConfig,
    'DELETE /config/:subject': remove('CONFIG'),
    'GET /mode': get('MODE'),
    'PUT /mode': putMode,
    'DELETE /mode': remove('MODE'),
    'GET /mode/:subject': get('MODE'),
    'PUT /mode/:subject': putMode,
    'DELETE /mode/:subject': remove('MODE'),
  }
}

function subjectOf({ params: { subject } }: Call): string | null {
  return subject === undefined ? null : checkSubject(subject)
}
