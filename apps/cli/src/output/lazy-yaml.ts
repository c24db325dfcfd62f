let library: typeof import('./yaml-library.ts') | undefined

/**
 * Loads the YAML library; call this before printing YAML. It is loaded lazily because it is a large part of a command's
 * code.
 */
export async function loadYaml(): Promise<void> {
  library ??= await import('./yaml-library.ts')
}

export function yaml(): NonNullable<typeof library> {
  if (library === undefined) throw new Error('loadYaml has not been called')
  return library
}
