import type { SchemaRegistry } from '../schema-registry.ts'
import type { Routes } from './call.ts'
import type { Profile } from './responses.ts'

/**
 * The Confluent release that the registry reports for each response format (`Profile`). Tools use it to decide which
 * requests they can send.
 */
export const versions: Readonly<Record<Profile, string>> = { '7': '7.9.0', '8': '8.3.0' }

/** The routes that describe the registry itself. */
export function serverRoutes(registry: SchemaRegistry, profile: Profile): Routes {
  return {
    'GET /v1/metadata/id': () => {
      const { clusterId, groupId } = registry
      return {
        scope: { path: [], clusters: { 'kafka-cluster': clusterId, 'schema-registry-cluster': groupId } },
        id: '',
      }
    },
    'GET /v1/metadata/version': () => ({ version: versions[profile], commitId: '' }),
    'GET /v1/metadata/deployment': () => ({ attributes: [] }),
  }
}
