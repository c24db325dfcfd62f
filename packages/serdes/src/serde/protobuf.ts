import type { DescFile, DescMessage, Message, MessageShape } from '@bufbuild/protobuf'
import type { Serde } from '@ottla/client'
import type { Decoder, Encoder, Format, GivenSchema, ReadTarget } from './format.ts'
import type { MessagePath } from './message-path.ts'
import type { SchemaReference, SchemaText } from './registry-client.ts'
import type { SerdeOptions } from './schema-options.ts'
import { SchemaSerde } from './schema-serde.ts'

export interface ProtobufOptions extends SerdeOptions {
  /**
   * What Protobuf-ES generated for a message, or for each of several; or a .proto file as text. Without it, values are written with
   * the newest schema of the subject.
   */
  readonly schema?: DescMessage | readonly DescMessage[] | string
  /** The full name of the message, where the text of a schema has several; the first by default. */
  readonly message?: string
  /** Where the files are that the text imports. Those that generated types import are registered under their names. */
  readonly references?: readonly SchemaReference[]
  /** The subject of an imported `shop/money.proto`: its name, which is the default, or `shop.money`. */
  readonly importSubjects?: 'Default' | 'Qualified'
}

/**
 * Keys or values in Protobuf, with their schemas in a registry. Each 64-bit number is a bigint.
 *
 *     const orders = topic('orders', { value: protobuf({ registry, schema: OrderSchema }) })
 */
export function protobuf<Desc extends DescMessage>(
  options: ProtobufOptions & { readonly schema: Desc | readonly Desc[] },
): Serde<MessageShape<Desc>>
export function protobuf<T = Message>(options: ProtobufOptions): Serde<T>
export function protobuf(options: ProtobufOptions): Serde<unknown> {
  return new SchemaSerde(new ProtobufFormat(options), options)
}

/** Protobuf-ES and the parser are loaded with the first record. */
const types = () => import('./protobuf-types.ts')

class ProtobufFormat implements Format {
  readonly hasPath = true
  readonly #options: ProtobufOptions
  readonly #generated: ReadonlyMap<string, DescMessage>
  readonly #text: SchemaText | undefined
  #file: Promise<DescFile> | undefined

  constructor(options: ProtobufOptions) {
    const { schema, references = [] } = options
    this.#options = options
    this.#text = typeof schema === 'string' ? { schema, schemaType: 'PROTOBUF', references } : undefined
    const generated = schema === undefined || typeof schema === 'string' ? [] : [schema].flat()
    this.#generated = new Map((generated as DescMessage[]).map((message) => [message.typeName, message]))
  }

  typeNameOf(value: unknown): string {
    const name = (value as Partial<Message> | null)?.$typeName
    return typeof name === 'string' ? name : ''
  }

  async typeNames(): Promise<string[]> {
    if (this.#generated.size > 1) return [...this.#generated.keys()]
    const name = (await this.given('')?.recordName()) ?? this.#options.message
    return name === undefined ? [''] : ['', name]
  }

  given(typeName: string): GivenSchema | undefined {
    if (this.#text !== undefined) return this.#givenText(this.#text, typeName)
    if (this.#generated.size === 0) return undefined
    const message = this.#generatedNamed(typeName)
    const { registry, autoRegister = true, importSubjects = 'Default' } = this.#options
    const subjectOf = (name: string) =>
      importSubjects === 'Default' ? name : name.replace(/\.proto$/, '').replaceAll('/', '.')
    return {
      recordName: async () => message.typeName,
      encoder: async () => (await types()).encoderOf(message, message),
      text: async () => (await types()).textOfFile(message.file, { registry, autoRegister, subjectOf }),
    }
  }

  async encoder(schema: SchemaText, typeName: string): Promise<Encoder> {
    const { compileProtobuf, encoderOf, messageNamed } = await types()
    const given = this.#generated.size === 0 ? undefined : this.#generatedNamed(typeName)
    const name = given?.typeName ?? (typeName || this.#options.message)
    const registered = messageNamed(await compileProtobuf(schema, this.#options.registry), name)
    return encoderOf(given ?? registered, registered)
  }

  async decoder(schema: SchemaText, path: MessagePath, target?: ReadTarget): Promise<Decoder> {
    const { compileProtobuf, decoderOf, messageAt, messageNamed } = await types()
    const { registry } = this.#options
    const written = messageAt(await compileProtobuf(schema, registry), path)
    let wanted = written
    if (this.#text !== undefined) wanted = messageNamed(await this.#compileText(this.#text), written.typeName)
    else if (this.#generated.size > 0) wanted = this.#generatedNamed(written.typeName)
    else if (target !== undefined)
      wanted = messageNamed(await compileProtobuf(target.schema, registry), written.typeName)
    return decoderOf(written, wanted, target?.isMigrated)
  }

  #givenText(text: SchemaText, typeName: string): GivenSchema {
    const message = async () => {
      const { messageNamed } = await types()
      return messageNamed(await this.#compileText(text), typeName || this.#options.message)
    }
    return {
      recordName: async () => (await message()).typeName,
      encoder: async () => (await types()).encoderOf(await message(), await message()),
      text: async () => text,
    }
  }

  async #compileText(text: SchemaText): Promise<DescFile> {
    this.#file ??= types().then(({ compileProtobuf }) => compileProtobuf(text, this.#options.registry))
    try {
      return await this.#file
    } catch (error) {
      // The registry may have what the text imports by the next record.
      this.#file = undefined
      throw error
    }
  }

  #generatedNamed(typeName: string): DescMessage {
    const [first] = this.#generated.values()
    const found = typeName === '' ? first : this.#generated.get(typeName)
    if (found !== undefined && (typeName !== '' || this.#generated.size === 1)) return found
    const names = [...this.#generated.keys()].join(', ')
    throw new TypeError(
      typeName === ''
        ? `the value does not say which message it is: ${names}; make it with create() of @bufbuild/protobuf`
        : `a ${typeName} is not among the messages of this serde: ${names}`,
    )
  }
}
