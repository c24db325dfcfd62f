import { type Fields, find, forEachConcurrently, REQUIRE_ALL, type Registries } from './registries.ts'

const KEKS = '/dek-registry/v1/keks'
const ALGORITHMS = ['AES128_GCM', 'AES256_GCM', 'AES256_SIV']

/** Copies the key encryption keys (KEKs) and data encryption keys (DEKs), without which encrypted fields are lost. */
export async function syncKeys(registries: Registries): Promise<void> {
  const { source, target } = registries
  for (const name of (await find<string[]>(source, `${KEKS}?deleted=true`)) ?? []) {
    const path = `${KEKS}/${encodeURIComponent(name)}`
    const kek = await source.request<Fields>('GET', `${path}?deleted=true`)
    const own =
      (await find<Fields>(target, `${path}?deleted=true`)) ?? (await target.request<Fields>('POST', KEKS, kek))
    if (own.kmsType !== kek.kmsType || own.kmsKeyId !== kek.kmsKeyId) throw conflict(`key ${name}`)
    if (own.deleted && !kek.deleted) await target.request('POST', `${path}/undelete`, {})
    if (!kek.deleted) await target.request('PUT', path, kek)
    await forEachConcurrently(await source.request<string[]>('GET', `${path}/deks?deleted=true`), async (subject) => {
      for (const algorithm of ALGORITHMS)
        await copyDeks(registries, `${path}/deks/${encodeURIComponent(subject)}`, algorithm)
    })
    if (kek.deleted && !own.deleted) await target.request('DELETE', path)
  }
  // The list above omits forbidden keys without an error.
  await find(source, `${KEKS}?deleted=true&${REQUIRE_ALL}`)
}

async function copyDeks({ source, target }: Registries, path: string, algorithm: string): Promise<void> {
  const query = `?deleted=true&algorithm=${algorithm}`
  for (const version of (await find<number[]>(source, `${path}/versions${query}`)) ?? []) {
    const versionPath = `${path}/versions/${version}${query}`
    // The response for a shared KEK also has the decrypted key, which is not passed on.
    const { subject, encryptedKeyMaterial, deleted } = await source.request<Fields>('GET', versionPath)
    const own = await find<Fields>(target, versionPath)
    // Records in this cluster may be encrypted with the other key, so it is never replaced.
    if (own !== undefined && own.encryptedKeyMaterial !== encryptedKeyMaterial)
      throw conflict(`version ${version} of the data key of subject ${subject}`)
    if (own === undefined || !own.deleted !== !deleted)
      await target.request('POST', path, { version, algorithm, encryptedKeyMaterial, deleted })
  }
}

function conflict(key: string): Error {
  return new Error(
    `${key} differs from the source's. If no records of this cluster need it, delete it here permanently`,
  )
}
