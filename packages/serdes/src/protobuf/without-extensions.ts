import type { Enum, Field, Group, Message, Option, ProtoFile } from './file.ts'

/** Returns the file without its extensions and the options that they define. */
export function withoutExtensions(file: ProtoFile): ProtoFile {
  return {
    ...file,
    options: plain(file.options),
    messages: file.messages.map(messageWithout),
    enums: file.enums.map(enumWithout),
    extends: [],
    services: file.services.map((service) => ({
      ...withPlainOptions(service),
      methods: service.methods.map(withPlainOptions),
    })),
  }
}

function messageWithout(message: Message): Message {
  return {
    ...withPlainOptions(message),
    ...membersWithout(message),
    oneofs: message.oneofs.map((oneof) => ({ ...withPlainOptions(oneof), ...membersWithout(oneof) })),
    extends: [],
    extensions: [],
    messages: message.messages.map(messageWithout),
    enums: message.enums.map(enumWithout),
  }
}

function membersWithout({ fields, groups }: { readonly fields: readonly Field[]; readonly groups: readonly Group[] }) {
  return {
    fields: fields.map(withPlainOptions),
    groups: groups.map((group) => ({ ...withPlainOptions(group), message: messageWithout(group.message) })),
  }
}

function enumWithout(one: Enum): Enum {
  return { ...withPlainOptions(one), constants: one.constants.map(withPlainOptions) }
}

function withPlainOptions<T extends { readonly options: readonly Option[] }>(owner: T): T {
  return { ...owner, options: plain(owner.options) }
}

/** Removes extension options, except Confluent's, which its clients depend on. */
function plain(options: readonly Option[]): readonly Option[] {
  return options.filter(({ name }) => !name.startsWith('(') || /^\(\.?confluent\./.test(name))
}
