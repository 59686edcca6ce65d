/** A key that encrypts jobs. */
export interface PayloadKey {
  /** A public id that is never reused: 1 to 256 printable ASCII characters, without spaces. */
  readonly id: string
  /** 32 random bytes. */
  readonly secret: Uint8Array
}

/** Supplies the keys for jobs, for example from a key management service. */
export interface KeyProvider {
  /** Returns the key for new messages. It is called once a minute, so keys can rotate at run time. */
  current(): PayloadKey | PromiseLike<PayloadKey>
  /**
   * Returns the secret of the key with this id, or null. Must cover every key that jobs still use.
   * If a key is missing, its messages stay in the store and the key is requested again later.
   */
  byId(id: string): Uint8Array | null | undefined | PromiseLike<Uint8Array | null | undefined>
}
