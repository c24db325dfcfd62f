import {
  createFileRegistry,
  createRegistry,
  type DescFile,
  type DescMessage,
  type FileRegistry,
  fromBinary,
  toBinary,
} from '@bufbuild/protobuf'
import { type DescriptorProto, type FileDescriptorProto, FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt'
import { pushAll } from '@ottla/platform'
import { InvalidSchemaError } from '../schema.ts'
import { fromDescriptor } from './descriptor-reader.ts'
import { toDescriptor } from './descriptor-writer.ts'
import type { ProtoFile } from './file.ts'
import { type KnownNames, LinkedFile } from './linked-file.ts'
import { parseProto } from './parser.ts'
import { wellKnownDescriptor, wellKnownFile } from './well-known.ts'

const NOTHING = createRegistry()

/** The cached descriptors of well-known files, which every schema may import. */
const wellKnown = new Map<string, DescFile>()

/** A schema with all the files that it needs. Each file is added after its imports. */
export class Files {
  readonly #linked = new Map<string, LinkedFile>()
  readonly #known: KnownNames = { types: new Map(), extensions: new Map() }
  readonly #described = new Map<string, DescFile>()

  /** Adds a .proto file, given as text or as a Base64 descriptor. */
  add(name: string, text: string): LinkedFile {
    // Every .proto file has a brace or semicolon, and Base64 has neither.
    return /^[A-Za-z\d+/=\s]+$/.test(text) ? this.#addDescriptor(name, text) : this.#link(name, parseProto(text))
  }

  /** Returns a file's descriptor in Base64, with all options that have a known definition. */
  serialize(linked: LinkedFile): string {
    return Buffer.from(toBinary(FileDescriptorProtoSchema, this.#descriptor(linked))).toString('base64')
  }

  /** Returns the Protobuf-ES descriptor with which a file's messages are read and written. */
  describe(linked: LinkedFile): DescFile {
    return this.#registry(this.#descriptor(linked)).getFile(linked.name)!
  }

  #descriptor(linked: LinkedFile): FileDescriptorProto {
    return toDescriptor(linked, this.#optionRegistry(linked))
  }

  /** Builds a registry with the definitions of all options that a file may use. */
  #optionRegistry(linked: LinkedFile): FileRegistry {
    const descriptor = toDescriptor(linked, NOTHING)
    pushAll(descriptor.dependency, descriptor.optionDependency)
    return this.#registry(descriptor)
  }

  #addDescriptor(name: string, text: string): LinkedFile {
    let descriptor: FileDescriptorProto
    try {
      descriptor = fromBinary(FileDescriptorProtoSchema, Buffer.from(text, 'base64'))
    } catch (error) {
      const problem = 'the schema is neither a .proto file nor the descriptor of one in base64'
      throw new InvalidSchemaError(problem, { cause: error })
    }
    // The first pass validates the file and links its imports. The second reads the options, whose definitions are then
    // known.
    const linked = this.#link(name, fromDescriptor(descriptor, NOTHING))
    return this.#link(name, fromDescriptor(descriptor, this.#optionRegistry(linked)))
  }

  #link(name: string, file: ProtoFile): LinkedFile {
    for (const one of [...file.imports, ...file.publicImports, ...file.optionImports]) {
      if (this.#linked.has(one)) continue
      const known = wellKnownFile(one)
      if (known === undefined) {
        throw new InvalidSchemaError(`there is no file ${one} to import; add it to the references`)
      }
      this.#link(one, known)
    }
    const linked = new LinkedFile(name, file, this.#known)
    this.#linked.set(name, linked)
    return linked
  }

  /** Builds a registry of the types that the file defines and imports. */
  #registry(descriptor: FileDescriptorProto): FileRegistry {
    for (const message of descriptor.messageType) nameFields(message)
    try {
      const registry = createFileRegistry(descriptor, (name) => this.#imported(name))
      for (const message of registry.getFile(descriptor.name)!.messages) separateMembers(message)
      return registry
    } catch (error) {
      throw new InvalidSchemaError(`the file has no valid descriptor: ${(error as Error).message}`, { cause: error })
    }
  }

  #imported(name: string): DescFile | undefined {
    const linked = this.#linked.get(name)
    if (linked === undefined) return undefined
    const isWellKnown = linked.file === wellKnownFile(name)
    const known = isWellKnown ? wellKnown : this.#described
    let described = known.get(name) ?? (isWellKnown ? wellKnownDescriptor(name) : undefined)
    if (described === undefined) {
      described = this.#registry(toDescriptor(linked, NOTHING)).getFile(name)
      if (described !== undefined) known.set(name, described)
    }
    return described
  }
}

/** Sets each field's JSON name as protoc does. The registry's own descriptors omit it, as Confluent's do. */
function nameFields({ field, nestedType }: DescriptorProto): void {
  for (const one of field) {
    if (one.jsonName === '') one.jsonName = one.name.replaceAll(/_+([^_])?/g, (_all, next = '') => next.toUpperCase())
  }
  for (const message of nestedType) nameFields(message)
}

/** `user_id` and `userId` would share one property of a message object, so the later one gets a `$` appended. */
function separateMembers({ fields, oneofs, nestedMessages }: DescMessage): void {
  const taken = new Set<string>()
  for (const member of [...fields.filter(({ oneof }) => oneof === undefined), ...oneofs]) rename(member, taken)
  for (const oneof of oneofs) {
    const cases = new Set<string>()
    for (const field of oneof.fields) rename(field, cases)
  }
  for (const message of nestedMessages) separateMembers(message)
}

function rename(member: { localName: string }, taken: Set<string>): void {
  while (taken.has(member.localName)) member.localName += '$'
  taken.add(member.localName)
}
