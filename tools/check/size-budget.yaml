# Size limits per package in kilobytes, about 15 % above the current sizes: the tarball, the built code, and the whole
# installation (without native binaries). `npm run test:release` checks them. Raise a limit when the growth is justified.
"@nodosum/adapters": { packed: 76, built: 150, installed: 250 }
"@nodosum/admin": { packed: 520, built: 1170, installed: 11100 }
"@nodosum/cli": { packed: 285, built: 190, installed: 23500 }
"@nodosum/discovery": { packed: 90, built: 170, installed: 8600 }
"@nodosum/kernel": { packed: 340, built: 910, installed: 8300 }
"@nodosum/membership": { packed: 250, built: 515, installed: 9200 }
"@nodosum/messaging": { packed: 690, built: 1540, installed: 11600 }
"@nodosum/observability": { packed: 78, built: 140, installed: 8500 }
"@nodosum/quorum": { packed: 250, built: 545, installed: 8800 }
"@nodosum/security": { packed: 335, built: 680, installed: 9200 }
"@nodosum/store": { packed: 355, built: 730, installed: 9300 }
"@nodosum/streams": { packed: 190, built: 445, installed: 9000 }
"@nodosum/testkit": { packed: 110, built: 240, installed: 8700 }
"@nodosum/topology": { packed: 95, built: 195, installed: 8600 }
"@nodosum/transport": { packed: 220, built: 465, installed: 9200 }
"@nodosum/transport-h2": { packed: 85, built: 145, installed: 9500 }
"@nodosum/transport-quic": { packed: 125, built: 230, installed: 9600 }
"@nodosum/workers": { packed: 35, built: 65, installed: 8400 }
"nodosum": { packed: 260, built: 545, installed: 23000 }
