import type { Serde, SerdeContext } from '@ottla/client'
import type { RecordHeader } from '@ottla/protocol/record'
import { avro, jsonSchema, protobuf, RegistryClient, RegistryClientError } from '@ottla/serdes'
import type { Driver } from '../driver-client.ts'
import type { TypeName, Version } from './order-schemas.ts'

/** The interface of a registry client under test. */
export type RegistryDriver = Pick<Driver, 'name' | 'hello' | 'ask' | 'end'>

interface Asked extends Omit<Version, 'message'> {
  readonly url: string
  readonly topic: string
  readonly type: TypeName
  readonly payload: string
  readonly header?: string | null
  readonly isHeaded?: boolean
}

interface Options {
  readonly schema?: string
  readonly references?: Version['references']
  readonly rules?: { readonly secret: string }
  readonly schemaIdIn?: 'prefix' | 'header'
}

const serdes: Readonly<Record<TypeName, (options: Options & { readonly registry: RegistryClient }) => Serde<unknown>>> =
  {
    AVRO: avro,
    JSON: jsonSchema,
    PROTOBUF: protobuf,
  }

const HEADER = '__value_schema_id'

/** Adapts Ottla's serdes to the registry driver interface. */
export class OwnSerdes implements RegistryDriver {
  readonly name = '@ottla/schema-registry'
  readonly hello = Promise.resolve({ version: 'here', cannot: {} })
  #registry: RegistryClient | undefined

  async ask(verb: string, args: Record<string, unknown>): ReturnType<Driver['ask']> {
    try {
      return { ok: await this.#run(verb, args as unknown as Asked) }
    } catch (error) {
      const code = error instanceof RegistryClientError ? (error.code ?? null) : null
      return { error: { code, message: (error as Error).message } }
    }
  }

  end(): void {
    this.#registry?.close()
  }

  async #run(
    verb: string,
    { url, topic, type, schema, references, value, payload, header, isHeaded }: Asked,
  ): Promise<unknown> {
    if (verb === 'open') {
      this.#registry = new RegistryClient({ urls: url })
      return undefined
    }
    const registry = this.#registry!
    const context: SerdeContext = { topic, part: 'value' }
    const rules = { secret: 'hush' }
    if (verb.startsWith('read')) {
      const headers = header ? [{ key: HEADER, value: Buffer.from(header, 'base64') }] : []
      const serde = serdes[type]({ registry, rules })
      const read = await serde.deserialize(Buffer.from(payload, 'base64'), context, headers)
      return JSON.parse(JSON.stringify(read, (key, one) => (key === '$typeName' ? undefined : one)))
    }
    const isNewest = verb === 'write_newest'
    const options: Options = isNewest ? { rules, schemaIdIn: isHeaded ? 'header' : 'prefix' } : { schema, references }
    const headers: RecordHeader[] = []
    const bytes = (await serdes[type]({ registry, ...options }).serialize(value, context, headers)) as Uint8Array
    const written = Buffer.from(bytes).toString('base64')
    if (!isNewest) return written
    const [named] = headers
    return { payload: written, header: named?.value ? Buffer.from(named.value).toString('base64') : null }
  }
}
