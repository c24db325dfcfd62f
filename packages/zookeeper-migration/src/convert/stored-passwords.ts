import { createDecipheriv, pbkdf2Sync } from 'node:crypto'

/** Whether Kafka has encrypted the value of a dynamic setting. */
export function isEncrypted(text: string): boolean {
  return /(^|,)encryptedPassword:/.test(text)
}

/**
 * Decrypts a dynamic setting with the first of `secrets` that fits. The value is a list of `name:value` pairs with the
 * ciphertext and the parameters of the cipher. Throws an `Error` that says why it cannot be decrypted.
 */
export function decryptPassword(text: string, secrets: readonly string[]): string {
  const fields = new Map([...text.matchAll(/(\w+):([^,]*)/g)].map(([, name, value]) => [name, value!]))
  const bytesOf = (name: string) => Buffer.from(fields.get(name) ?? '', 'base64')
  const hash = /^PBKDF2WithHmac(SHA\d+)$/i.exec(fields.get('keyFactoryAlgorithm') ?? '')?.[1]
  const mode = /^AES\/(CBC\/PKCS5Padding|GCM\/NoPadding)$/i
    .exec(fields.get('cipherAlgorithm') ?? '')?.[1]
    ?.slice(0, 3)
    .toLowerCase()
  if (hash === undefined || (mode !== 'cbc' && mode !== 'gcm')) {
    throw new Error(`${fields.get('cipherAlgorithm')} with ${fields.get('keyFactoryAlgorithm')} is not supported`)
  }
  const keyBits = Number(fields.get('keyLength'))
  const decrypt = (secret: string) => {
    const key = pbkdf2Sync(secret, bytesOf('salt'), Number(fields.get('iterations')), keyBits / 8, hash)
    const [vector, data] = [bytesOf('initializationVector'), bytesOf('encryptedPassword')]
    if (mode === 'cbc') {
      const cipher = createDecipheriv(`aes-${keyBits}-cbc`, key, vector)
      return Buffer.concat([cipher.update(data), cipher.final()]).toString()
    }
    // Java appends the authentication tag to the ciphertext.
    const authTagLength = Number(fields.get('authenticationTagLength')) / 8
    const cipher = createDecipheriv(`aes-${keyBits as 128}-gcm`, key, vector, { authTagLength })
    cipher.setAuthTag(data.subarray(-authTagLength))
    return Buffer.concat([cipher.update(data.subarray(0, -authTagLength)), cipher.final()]).toString()
  }
  let cause: unknown
  for (const secret of secrets) {
    try {
      const password = decrypt(secret)
      // A wrong key produces valid CBC padding about once in 256 tries, so the length is checked too.
      if (password.length === Number(fields.get('passwordLength')) && !password.includes('\ufffd')) return password
    } catch (error) {
      cause = error
    }
  }
  throw new Error('password.encoder.secret is missing or wrong', { cause })
}
