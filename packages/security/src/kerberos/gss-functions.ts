import { SecurityConfigError } from '../security-config-error.ts'

/** A pointer to an object of the C library. */
export type Handle = bigint | null

/** `gss_buffer_desc`, as the library fills it. */
export interface GssBuffer {
  length: number
  value: Handle
}

/** A GSS-API function. It returns the major status and writes the minor status to its first argument. */
export interface GssFunction {
  (...args: unknown[]): number
  async(...args: unknown[]): void
}

/** The subset of the `koffi` API that is used here. */
interface Koffi {
  load(name: string): { func(name: string, result: string, parameters: unknown[]): GssFunction }
  struct(members: Record<string, unknown>): unknown
  pointer(type: unknown): unknown
  out(type: unknown): unknown
  inout(type: unknown): unknown
  decode(address: Handle, type: string, count: number): Uint8Array
}

export type GssFunctions = ReturnType<typeof bind>

/** The GSS-API library of MIT Kerberos. Heimdal is not used, because its C structures differ on some systems. */
const LIBRARY = 'libgssapi_krb5.so.2'

let loaded: GssFunctions | undefined

/** The GSS-API of the system (RFC 2744). Throws a `SecurityConfigError` that says what to install. */
export function gssFunctions(): GssFunctions {
  if (loaded !== undefined) return loaded
  const koffi = orExplain('the package `koffi`, which is optional: npm install koffi', () =>
    optionalPackage<Koffi>('koffi'),
  )
  loaded = orExplain(`${LIBRARY} of MIT Kerberos (libgssapi-krb5-2, krb5-libs)`, () => bind(koffi))
  return loaded
}

export function optionalPackage<Exports>(name: string): Exports {
  // webpack replaces the calls of an imported `createRequire`.
  const { createRequire } = process.getBuiltinModule('node:module')
  // `import.meta` is empty in CommonJS bundles.
  return createRequire(import.meta.url ?? __filename)(name)
}

function orExplain<Result>(needed: string, load: () => Result): Result {
  try {
    return load()
  } catch (error) {
    throw new SecurityConfigError(`GSSAPI needs ${needed}`, { cause: error })
  }
}

function bind(koffi: Koffi) {
  const { struct, pointer, out, inout } = koffi
  const library = koffi.load(LIBRARY)
  const [handle, number] = ['void *', 'uint32_t']
  const buffer = pointer(struct({ length: 'size_t', value: handle }))
  const oid = pointer(struct({ length: number, elements: handle }))
  const oidSet = pointer(struct({ count: 'size_t', elements: oid }))
  const store = pointer(
    struct({ count: number, elements: pointer(struct({ key: 'const char *', value: 'const char *' })) }),
  )
  const [newHandle, ownHandle, newNumber] = [out(pointer(handle)), inout(pointer(handle)), out(pointer(number))]
  const func = (name: string, ...parameters: unknown[]) =>
    library.func(`gss_${name}`, number, [newNumber, ...parameters])
  const newBuffer = out(buffer)
  return {
    importName: func('import_name', buffer, oid, newHandle),
    canonicalizeName: func('canonicalize_name', handle, oid, newHandle),
    displayName: func('display_name', handle, newBuffer, handle),
    displayStatus: func('display_status', number, 'int', handle, inout(pointer(number)), newBuffer),
    acquireCredential: func('acquire_cred_from', handle, number, oidSet, 'int', store, newHandle, handle, handle),
    accept: func(
      'accept_sec_context',
      ownHandle,
      handle,
      buffer,
      handle,
      newHandle,
      handle,
      newBuffer,
      newNumber,
      handle,
      handle,
    ),
    initiate: func(
      'init_sec_context',
      handle,
      ownHandle,
      handle,
      oid,
      number,
      number,
      handle,
      buffer,
      handle,
      newBuffer,
      handle,
      handle,
    ),
    wrap: func('wrap', handle, 'int', number, buffer, handle, newBuffer),
    unwrap: func('unwrap', handle, buffer, newBuffer, handle, handle),
    deleteContext: func('delete_sec_context', ownHandle, handle),
    releaseCredential: func('release_cred', ownHandle),
    releaseName: func('release_name', ownHandle),
    releaseBuffer: func('release_buffer', buffer),
    bytesOf: ({ length, value }: GssBuffer) => Buffer.from(length ? koffi.decode(value, 'uint8_t', length) : []),
  }
}
