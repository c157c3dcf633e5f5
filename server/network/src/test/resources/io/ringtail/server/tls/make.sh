#!/bin/bash
# Makes the certificates and keys of this directory with OpenSSL 3. They protect nothing. The password is "sesame".
set -euo pipefail
out=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$work"
curve=(-newkey ec -pkeyopt ec_paramgen_curve:P-256)
password=(-passout pass:sesame)

# NAME.pem gets a key and its certificate: certify NAME ISSUER DAYS EXTENSION OPTION...
certify() {
  openssl req -new "${@:5}" -keyout "$1.key" -out request -subj "/CN=$1"
  openssl x509 -req -in request -CA "$2.crt" -CAkey "$2.key" -days "$3" -extfile <(echo "$4") -out "$1.crt"
  cat "$1.crt" "$1.key" > "$1.pem"
}
leaf() { certify "$1" "$2" 36500 basicConstraints=CA:false "${@:3}"; }

for name in ca other; do
  openssl req -x509 "${curve[@]}" -nodes -keyout $name.key -out $name.crt -subj /CN=$name -days 36500
done
leaf rsa ca -nodes -newkey rsa:2048
leaf pss ca -nodes -newkey rsa-pss -pkeyopt rsa_keygen_bits:2048
leaf p521 ca -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-521
leaf ed25519 ca -nodes -newkey ed25519
leaf ed448 ca -nodes -newkey ed448
leaf secp256k1 ca -nodes -newkey ec -pkeyopt ec_paramgen_curve:secp256k1
leaf request ca "${curve[@]}" "${password[@]}"
leaf foreign other -nodes "${curve[@]}"
certify expired ca -1 basicConstraints=CA:false -nodes "${curve[@]}"
certify upper ca 36500 basicConstraints=CA:true -nodes "${curve[@]}"
certify lower upper 36500 basicConstraints=CA:true -nodes "${curve[@]}"
leaf deep lower -nodes "${curve[@]}"
cat ca.crt upper.crt deep.pem other.crt lower.crt > shuffled.pem

openssl pkey -in rsa.key -traditional -des3 "${password[@]}" -out rsa-traditional-des3.enc
openssl pkey -in p521.key -traditional -out p521-sec1.enc
openssl pkey -in p521.key -traditional -aes256 "${password[@]}" -out p521-traditional-aes256.enc
encrypt() { openssl pkcs8 -topk8 -in ed25519.key "${password[@]}" -out "ed25519-$1.enc" "${@:2}"; }
encrypt aes128-sha1 -v2 aes128 -v2prf hmacWithSHA1
encrypt aes192-sha512 -v2 aes192 -v2prf hmacWithSHA512
encrypt aes256 -v2 aes256
encrypt pkcs12 -v1 PBE-SHA1-3DES
encrypt scrypt -scrypt

rm upper.pem lower.pem deep.pem
cp ca.crt other.crt ./*.pem "$out"
for key in *.enc; do cp "$key" "$out/${key%.enc}.key"; done
