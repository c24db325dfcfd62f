import { DataError } from '@ottla/connect-data'
import { RegistryClient } from '@ottla/serdes'
import type { ApicurioConfig } from './apicurio-settings.ts'

export interface SchemaId {
  readonly kind: 'globalId' | 'contentId'
  readonly id: number
}

interface Reference {
  readonly groupId?: string | null
  readonly artifactId: string
  readonly version: string
}

const API_PATH = '/apis/registry/v2'
const artifactsOf = (group: string) => `/groups/${encodeURIComponent(group)}/artifacts`

/** A client for version 2 of Apicurio Registry's own API. */
export class ApicurioRegistry {
  readonly client: RegistryClient
  readonly usesLatest: boolean
  readonly #config: ApicurioConfig

  constructor(config: ApicurioConfig, headers: Readonly<Record<string, string>>) {
    const { 'apicurio.auth.username': username, 'apicurio.auth.password': password } = config
    const url = config['apicurio.registry.url'].replace(/\/$/, '')
    this.#config = config
    this.usesLatest = config['apicurio.registry.find-latest'] && !config['apicurio.registry.auto-register']
    this.client = new RegistryClient({
      urls: [url.endsWith(API_PATH) ? url : url + API_PATH],
      headers,
      retries: config['apicurio.registry.retry-count'],
      retryPauseMs: config['apicurio.registry.retry-backoff-ms'],
      ...(username !== '' && { username, password }),
    })
  }

  /** Registers or looks up the version with which to write. */
  async findId(kind: SchemaId['kind'], artifact: string, type: string, schema: string): Promise<SchemaId> {
    const id: unknown = JSON.parse(await this.#findVersion(artifact, type, schema))[kind]
    if (typeof id !== 'number') throw new DataError(`the registry returned no ${kind} for the artifact ${artifact}`)
    return { kind, id }
  }

  /** Returns a schema's dependencies, followed by the schema itself. */
  async fetchSchemas({ kind, id }: SchemaId): Promise<string[]> {
    const paths = new Set<string>()
    const schemas = new Set<string>()
    const add = async (path: string): Promise<void> => {
      if (paths.has(path)) return
      paths.add(path)
      const schema = await this.#send('GET', path)
      const references: Reference[] = JSON.parse(await this.#send('GET', `${path}/references`))
      for (const { groupId, artifactId, version } of references)
        await add(
          `${artifactsOf(groupId ?? 'default')}/${encodeURIComponent(artifactId)}/versions/${encodeURIComponent(version)}`,
        )
      schemas.add(schema)
    }
    await add(`/ids/${kind}s/${id}`)
    return [...schemas]
  }

  #findVersion(artifact: string, type: string, schema: string): Promise<string> {
    const artifacts = artifactsOf(this.#config['apicurio.registry.artifact.group-id'])
    const meta = `${artifacts}/${encodeURIComponent(artifact)}/meta`
    if (this.usesLatest) return this.#send('GET', meta)
    if (!this.#config['apicurio.registry.auto-register']) return this.#send('POST', `${meta}?canonical=true`, schema)
    const path = `${artifacts}?ifExists=${this.#config['apicurio.registry.auto-register.if-exists']}&canonical=false`
    return this.#send('POST', path, schema, { 'x-registry-artifactid': artifact, 'x-registry-artifacttype': type })
  }

  #send(method: string, path: string, body?: string, headers = {}): Promise<string> {
    return this.client.sendRaw(method, path, body, {
      accept: 'application/json',
      'content-type': 'application/json',
      ...headers,
    })
  }
}
