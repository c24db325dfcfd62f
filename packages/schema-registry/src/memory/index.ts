import { RegistryClient } from '@ottla/serdes'
import type { MemoryRegistry } from './memory-registry.ts'

/**
 * Creates an empty Schema Registry in memory and returns a client for it. It runs the same checks as the server, needs
 * neither a broker nor a port, and supports the routes for subjects, schemas, compatibility, configs and modes.
 *
 * @example
 * ```ts
 * import { createMemoryRegistry } from '@ottla/schema-registry/memory'
 *
 * const registry = createMemoryRegistry()
 * const { id } = await registry.register('names-value', { schema: '"string"' })
 * console.log(await registry.schemaOf(id))
 * ```
 */
export function createMemoryRegistry(): RegistryClient {
  // The schema parsers are loaded for the first request, because many tests never send one.
  let registry: Promise<MemoryRegistry> | undefined
  return new RegistryClient({
    urls: 'http://registry.invalid',
    retries: 0,
    transport: {
      async forward(_origin, { method, url, body = '' }) {
        registry ??= import('./memory-registry.ts').then((module) => new module.MemoryRegistry())
        const { status, text } = await (await registry).respond(method, url, body)
        return { status, headers: {}, body: Buffer.from(text) }
      },
      close: () => {},
    },
  })
}
