/**
 * Loads the optional peer dependencies. Each `import()` has its own `catch`, which tells bundlers that the package may
 * be absent.
 */
import { TransientError } from '@ottla/platform'

/**
 * Thrown if an optional package is not installed. This counts as an outage rather than bad data, so that no record is
 * skipped or written without its rule.
 */
export class MissingLibraryError extends TransientError {}

function missing(name: string, purpose: string): (cause: unknown) => never {
  return (cause) => {
    throw new MissingLibraryError(
      `${purpose} the package ${name}, which could not be loaded; run: npm install ${name}`,
      { cause },
    )
  }
}

export type Cel = typeof import('@bufbuild/cel') & Pick<typeof import('@bufbuild/cel/ext'), 'strings'>

export async function loadCel(): Promise<Cel> {
  const onMissing = missing('@bufbuild/cel', 'CEL rules need')
  const [cel, { strings }] = await Promise.all([
    import('@bufbuild/cel').catch(onMissing),
    import('@bufbuild/cel/ext').catch(onMissing),
  ])
  return { ...cel, strings }
}

export async function loadJsonata() {
  return (await import('jsonata').catch(missing('jsonata', 'JSONata rules need'))).default
}

export async function loadAesSiv() {
  return (await import('@noble/ciphers/aes.js').catch(missing('@noble/ciphers', 'AES256_SIV needs'))).aessiv
}
