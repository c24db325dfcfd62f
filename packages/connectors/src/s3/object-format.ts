import type { ConnectSchema, ConnectValue } from '@ottla/connect'

/**
 * A file format for objects. Encoding and appending are separate steps, so that a bad record leaves no partial data in
 * any object.
 */
export interface ObjectFormat<Item = unknown> {
  readonly extension: string
  /** Encodes a value. Throws a DataError if the format cannot represent it. */
  encode(schema: ConnectSchema | null, value: ConnectValue): Item
  /** Starts a file whose bytes are passed to `write`. All of its items must have this schema. */
  open(schema: ConnectSchema | null, write: (bytes: Uint8Array) => void): ObjectWriter<Item>
}

export interface ObjectWriter<Item = unknown> {
  append(item: Item): void
  end(): void
}

/** Creates a writer that collects items into blocks of about `blockBytes` bytes. */
export function blockWriter(
  blockBytes: number,
  writeBlock: (block: Buffer, count: number) => void,
): ObjectWriter<Uint8Array> {
  let items: Uint8Array[] = []
  let size = 0
  const end = () => {
    if (items.length > 0) writeBlock(Buffer.concat(items, size), items.length)
    items = []
    size = 0
  }
  return {
    append: (item) => {
      items.push(item)
      size += item.length
      if (size >= blockBytes) end()
    },
    end,
  }
}

/** Memoizes a compilation by schema identity. Records from one converter share their schema object. */
export function bySchema<T>(compile: (schema: ConnectSchema | null) => T): (schema: ConnectSchema | null) => T {
  const compiled = new WeakMap<object, T>()
  return (schema) => {
    const key = schema ?? compile
    if (!compiled.has(key)) compiled.set(key, compile(schema))
    return compiled.get(key)!
  }
}
