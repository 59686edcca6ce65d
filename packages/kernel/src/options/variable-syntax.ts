/**
 * Finds what a shell or Compose would have removed from a variable, or expanded in it. `docker --env-file`, systemd
 * and Kubernetes each pass some of it on. Problems never quote the value, which may be a secret.
 */

/** A `password` may contain any character. A `label` is prose, such as "build #42". Paths and URLs are `plain`. */
export type TextKind = 'plain' | 'label' | 'password'

const enclosedInQuotes = /^(["“”„].*["“”]|['‘’].*['‘’])$/s
const quoteAtEdge = /^["“”„]|["“”]$/

const comments: Readonly<Record<TextKind, RegExp>> = {
  plain: /(^|\s)#/,
  label: /\s#(?!\d)|^#\s/,
  // After `TOKEN= # fill this in`, the comment would be the password.
  password: /^\s*# .*$/,
}

/** `${NAME}`, Kubernetes' `$(NAME)`, and `$NAME` as a whole segment of a path. */
const reference = /\$\{\{?[^${}]*\}|\$\([A-Z_][A-Z\d_]*\)|(^|\/)\$[A-Z_][A-Z\d_]*(\/|$)/

/** No generated password has this form, and anybody who has seen the deployment's files knows it. */
const onlyReference =
  /^(\$\{[A-Za-z_]\w*(:?[?+-][^}]*)?\}|\$\([A-Z_][A-Z\d_]*\)|\$[A-Z]+_[A-Z\d_]*)(\s+#.*)?$/

const home = /^~([/\\]|$)/

/** Returns why the text of a variable is not what its author meant. */
export function variableProblem(text: string, kind: TextKind): string | undefined {
  return (
    quoteProblem(text.trim(), kind) ?? commentProblem(text, kind) ?? expansionProblem(text, kind)
  )
}

/** Quotes around a value may belong to it, or be left over. A generated password may begin or end with a lone one. */
export function quoteProblem(text: string, kind: TextKind): string | undefined {
  const isUnbalanced = quoteAtEdge.test(text) && text.split(/["“”„]/).length % 2 === 0
  if (!enclosedInQuotes.test(text) && (kind === 'password' || !isUnbalanced)) return undefined
  return 'the value has stray quotes; remove them (docker --env-file and cmd.exe keep quotes)'
}

export function commentProblem(text: string, kind: TextKind): string | undefined {
  if (!comments[kind].test(text)) return undefined
  return 'the value has an inline comment; move it to a line of its own (docker --env-file and systemd keep comments)'
}

export function expansionProblem(given: string, kind: TextKind): string | undefined {
  const text = given.trim()
  if (kind === 'password' ? onlyReference.test(text) : hasReference(text))
    return 'the value refers to another variable, which nothing has expanded; write the value itself'
  if (kind === 'plain' && home.test(text))
    return 'the value begins with ~, which only a shell expands; write the whole path'
  return undefined
}

/** The user, password and query of a URL may be credentials, so the rule for passwords applies to them. */
function hasReference(text: string): boolean {
  const url = /^[a-z][a-z\d+]*:\/\/([^/?]*)(\/[^?]*)?(?:\?(.*))?$/is.exec(text)
  if (url === null) return reference.test(text)
  const [, authority = '', path = '', query = ''] = url
  const hostAt = authority.lastIndexOf('@') + 1
  const [login, location] = [
    authority.slice(0, Math.max(0, hostAt - 1)),
    authority.slice(hostAt) + path,
  ]
  const credentials = [...login.split(/:(?![?+-])/), ...query.split(/[&=]/)]
  return reference.test(location) || credentials.some((part) => onlyReference.test(part))
}
