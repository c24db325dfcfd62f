import { RegistryError } from '../registry/registry-error.ts'
import { RegistryState } from '../registry/state.ts'
import { RemoteSchemas } from '../remote-schemas.ts'
import type { Routes } from '../rest/call.ts'
import { Responses } from '../rest/responses.ts'
import { schemaRoutes } from '../rest/schema-routes.ts'
import { settingsRoutes } from '../rest/settings-routes.ts'
import { subjectRoutes } from '../rest/subject-routes.ts'
import type { SchemaStore } from '../schema-registry.ts'

/** Runs the registry's routes on a state that is not stored in a topic. */
export class MemoryRegistry {
  readonly #routes: Routes

  constructor() {
    const state = new RegistryState()
    const store: SchemaStore = {
      state,
      remoteSchemas: new RemoteSchemas(state, undefined),
      async change(decide) {
        const { records, answer } = decide(state)
        for (const record of records) state.apply(record)
        return answer
      },
    }
    const responses = new Responses('8')
    this.#routes = { ...subjectRoutes(store, responses), ...schemaRoutes(store, responses), ...settingsRoutes(store) }
  }

  async respond(method: string, url: string, body: string): Promise<{ status: number; text: string }> {
    const { pathname, searchParams } = new URL(url, 'http://registry.invalid')
    const segments = `${method} ${pathname}`.split('/')
    for (const [name, route] of Object.entries(this.#routes)) {
      const params = matchRoute(name.split('/'), segments)
      if (params === undefined) continue
      try {
        const result = await route({ params, query: Object.fromEntries(searchParams), body: JSON.parse(body || '{}') })
        return { status: 200, text: typeof result === 'string' ? result : JSON.stringify(result ?? {}) }
      } catch (error) {
        if (!(error instanceof RegistryError)) throw error
        return formatError(Math.floor(error.code / 100), error.code, error.message)
      }
    }
    return formatError(404, 404, `A registry in memory has no route ${method} ${pathname}`)
  }
}

function matchRoute(pattern: readonly string[], segments: readonly string[]): Record<string, string> | undefined {
  if (pattern.length !== segments.length) return undefined
  const params: Record<string, string> = {}
  for (const [index, part] of pattern.entries()) {
    if (part.startsWith(':')) params[part.slice(1)] = decodeURIComponent(segments[index]!)
    else if (part !== segments[index]) return undefined
  }
  return params
}

function formatError(status: number, code: number, message: string): { status: number; text: string } {
  return { status, text: JSON.stringify({ error_code: code, message }) }
}
