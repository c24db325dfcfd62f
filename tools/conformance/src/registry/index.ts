import { isDeepStrictEqual } from 'node:util'
import { startRegistryClients } from './clients.ts'
import { referenceOf, type TypeName, typeNames, type Version, versionsOf } from './order-schemas.ts'
import { OwnRegistry } from './own-registry.ts'
import type { RegistryDriver } from './own-serdes.ts'

type Tell = (line: string) => void

interface Written {
  readonly by: string
  readonly topic: string
  readonly type: TypeName
  readonly version: Version
  readonly payload: string
}

/**
 * Has every client register and evolve a schema of each type, and get an incompatible one rejected. Then every client
 * reads all clients' data. Returns whether all passed.
 */
export async function judgeRegistry(url: string | undefined, tell: Tell): Promise<boolean> {
  const own = url === undefined ? await OwnRegistry.launch() : undefined
  let drivers: readonly RegistryDriver[] = []
  try {
    drivers = await startRegistryClients(tell)
    const names = new Map<RegistryDriver, string>()
    for (const driver of drivers) {
      const { version, absent } = await driver.hello
      if (absent !== undefined) throw new Error(`${driver.name}: ${absent}`)
      names.set(driver, `${driver.name} ${version}`)
      await ask(driver, 'open', { url: url ?? own!.url })
    }
    const judge = new Judge(names, tell)
    for (const type of typeNames) {
      await register(url ?? own!.url, type)
      await judge.judge(type)
      for (const way of ways) await judge.judgeWay(url ?? own!.url, type, way)
    }
    tell(`${judge.passed} passed, ${judge.failed} failed`)
    return judge.failed === 0
  } finally {
    for (const driver of drivers) driver.end()
    await own?.dispose()
  }
}

class Judge {
  passed = 0
  failed = 0
  readonly #drivers: ReadonlyMap<RegistryDriver, string>
  readonly #tell: Tell

  constructor(drivers: ReadonlyMap<RegistryDriver, string>, tell: Tell) {
    this.#drivers = drivers
    this.#tell = tell
  }

  async judge(type: TypeName): Promise<void> {
    const all: Written[] = []
    for (const [driver, name] of this.#drivers) all.push(...(await this.#write(driver, name, type)))
    for (const [driver, name] of this.#drivers) {
      for (const { by, topic, version, payload } of all) {
        // The KafkaJS registry client omits the Protobuf message index, so no other client can read its data, whichever
        // registry is used.
        if (type === 'PROTOBUF' && by.startsWith('@kafkajs') && by !== name) continue
        await this.#check(`${type}: ${name} reads what ${by} wrote`, async () => {
          const { value: _value, ...asked } = version
          const value = await ask(driver, 'read', { topic, type, ...asked, payload })
          if (isDeepStrictEqual(value, version.value)) return
          throw new Error(`it read ${JSON.stringify(value)}, not ${JSON.stringify(version.value)}`)
        })
      }
    }
  }

  /** Tests an optional serialization mode among the clients that support it. */
  async judgeWay(url: string, type: TypeName, way: Way): Promise<void> {
    const [, version] = versionsOf(type)
    const topic = `${way.name}-${type}`.replaceAll(' ', '-')
    await registerFor(way, { url, topic, type })
    const drivers = [...this.#drivers].filter(([driver]) => versatileClients.includes(driver.name))
    const written: { readonly by: string; readonly data: Record<string, unknown> }[] = []
    for (const [driver, by] of drivers) {
      await this.#check(`${type}: ${by} writes with ${way.name}`, async () => {
        const isHeaded = way.rule === undefined
        const data = (await ask(driver, 'write_newest', { topic, type, isHeaded, ...version })) as Record<
          string,
          string
        >
        const isPlain = Buffer.from(data.payload!, 'base64').toString('latin1').includes('thanks')
        if (isPlain !== isHeaded) throw new Error(isPlain ? 'it did not encrypt' : 'the data are not there')
        written.push({ by, data })
      })
    }
    for (const [driver, name] of drivers) {
      for (const { by, data } of written) {
        await this.#check(`${type}: ${name} reads what ${by} wrote with ${way.name}`, async () => {
          const value = await ask(driver, 'read_newest', { topic, type, ...data })
          if (!isDeepStrictEqual(value, version.value)) throw new Error(`it read ${JSON.stringify(value)}`)
        })
      }
    }
  }

  async #write(driver: RegistryDriver, name: string, type: TypeName): Promise<readonly Written[]> {
    const [first, second, broken] = versionsOf(type)
    const topic = `${type}-${name}`.replaceAll(/[^\w-]+/g, '-')
    const written: Written[] = []
    const write = async (version: Version, topic: string) => {
      const payload = (await ask(driver, 'write', { topic, type, ...version })) as string
      written.push({ by: name, topic, type, version, payload })
    }
    await this.#check(`${type}: ${name} registers a schema and writes`, () => write(first, topic))
    await this.#check(`${type}: ${name} lets the schema evolve and writes`, () => write(second, topic))
    await this.#check(`${type}: ${name} cannot register a schema that cannot read the data`, async () => {
      const answer = await driver.ask('write', { topic, type, ...broken })
      if (![409, 40901].includes(answer.error?.code ?? 0)) throw new Error(`the response was ${JSON.stringify(answer)}`)
    })
    await this.#check(`${type}: ${name} refers to a schema of another subject and writes`, () =>
      write(referenceOf(type).by, `${topic}-references`),
    )
    return written
  }

  async #check(what: string, run: () => Promise<void>): Promise<void> {
    try {
      await run()
      this.passed++
      this.#tell(`ok    ${what}`)
    } catch (error) {
      this.failed++
      this.#tell(`FAIL  ${what}: ${error instanceof Error ? error.message : String(error)}`)
    }
  }
}

interface Way {
  readonly name: string
  /** The schema's encryption rule. Without one, the schema is identified by a header. */
  readonly rule?: { readonly type: 'ENCRYPT' | 'ENCRYPT_PAYLOAD'; readonly params: Readonly<Record<string, string>> }
}

const ways: readonly Way[] = [
  { name: 'a header' },
  { name: 'encrypted fields', rule: { type: 'ENCRYPT', params: {} } },
  { name: 'AES-SIV', rule: { type: 'ENCRYPT', params: { 'encrypt.dek.algorithm': 'AES256_SIV' } } },
  { name: 'keys that expire', rule: { type: 'ENCRYPT', params: { 'encrypt.dek.expiry.days': '9' } } },
  { name: 'encrypted data', rule: { type: 'ENCRYPT_PAYLOAD', params: {} } },
]

/**
 * The clients that are tested with schema headers and encryption. The Python client is excluded, because it would
 * install Tink and every cloud SDK.
 */
const versatileClients = ['@ottla/schema-registry', '@confluentinc/schemaregistry']

async function registerFor(
  { rule }: Way,
  { url, topic, type: schemaType }: { readonly url: string; readonly topic: string; readonly type: TypeName },
): Promise<void> {
  const [, { schema }] = versionsOf(schemaType)
  const subject = `${topic}-value`
  if (rule === undefined) return post(url, subject, { schemaType, schema })
  const { type, params } = rule
  const key = { 'encrypt.kek.name': 'conformance', 'encrypt.kms.type': 'local-kms', 'encrypt.kms.key.id': 'any' }
  const given = { name: 'secret', kind: 'TRANSFORM', mode: 'WRITEREAD', type, params: { ...key, ...params } }
  const ruleSet = type === 'ENCRYPT' ? { domainRules: [{ ...given, tags: ['PII'] }] } : { encodingRules: [given] }
  return post(url, subject, { schemaType, schema, metadata: { tags: { '**.note': ['PII'] } }, ruleSet })
}

/** Registers the schema that the clients' schemas reference. */
async function register(url: string, type: TypeName): Promise<void> {
  const { subject, schema } = referenceOf(type)
  await post(url, subject, { schemaType: type, schema })
}

async function post(url: string, subject: string, schema: object): Promise<void> {
  const headers = { 'content-type': 'application/vnd.schemaregistry.v1+json' }
  const body = JSON.stringify(schema)
  const response = await fetch(`${url}/subjects/${subject}/versions`, { method: 'POST', headers, body })
  if (!response.ok) throw new Error(`the registry rejected ${subject}: ${await response.text()}`)
}

async function ask(driver: RegistryDriver, verb: string, args: Record<string, unknown>): Promise<unknown> {
  const answer = await driver.ask(verb, args)
  if (answer.error !== undefined) throw new Error(`${answer.error.code ?? 'error'}: ${answer.error.message}`)
  return answer.ok
}
