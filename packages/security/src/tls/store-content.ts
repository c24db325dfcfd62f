/** The certificates and private keys in a key store of any format. */
export interface StoreContent {
  /** The certificates in DER. */
  readonly certificates: readonly Uint8Array[]
  /** PKCS #8 in DER, in the order of the store. */
  readonly keys: readonly Uint8Array[]
}

export interface StorePasswords {
  readonly store: string | undefined
  /** The private key's password. Defaults to the store's password. */
  readonly key: string | undefined
}

/** A store's file name and password setting, for error messages. */
export interface StoreNames {
  readonly file: string
  readonly passwordSetting: string
}
