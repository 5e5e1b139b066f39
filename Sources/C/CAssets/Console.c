#include "CAssets.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

static const struct hearsay_asset assets[] = {
    {"charts.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/charts.js"
    , 0}},
    {"clients.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/clients.js"
    , 0}},
    {"demo.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/demo.js"
    , 0}},
    {"details.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/details.js"
    , 0}},
    {"en.json", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/en.json"
    , 0}},
    {"events.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/events.js"
    , 0}},
    {"events.zh-CN.json", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/events.zh-CN.json"
    , 0}},
    {"kinds.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/kinds.js"
    , 0}},
    {"language.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/language.js"
    , 0}},
    {"live.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/live.js"
    , 0}},
    {"matrix.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/matrix.js"
    , 0}},
    {"members.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/members.js"
    , 0}},
    {"nodes.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/nodes.js"
    , 0}},
    {"page.css", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/page.css"
    , 0}},
    {"page.html", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/page.html"
    , 0}},
    {"page.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/page.js"
    , 0}},
    {"pager.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/pager.js"
    , 0}},
    {"patch.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/patch.js"
    , 0}},
    {"picture-boxes.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/picture-boxes.js"
    , 0}},
    {"picture-consumers.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/picture-consumers.js"
    , 0}},
    {"picture-layout.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/picture-layout.js"
    , 0}},
    {"picture-links.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/picture-links.js"
    , 0}},
    {"picture-model.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/picture-model.js"
    , 0}},
    {"picture.css", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/picture.css"
    , 0}},
    {"picture.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/picture.js"
    , 0}},
    {"problems.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/problems.js"
    , 0}},
    {"requests.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/requests.js"
    , 0}},
    {"sentences.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/sentences.js"
    , 0}},
    {"stream.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/stream.js"
    , 0}},
    {"svg.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/svg.js"
    , 0}},
    {"switches.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/switches.js"
    , 0}},
    {"topics.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/topics.js"
    , 0}},
    {"traffic.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/traffic.js"
    , 0}},
    {"verdict.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/verdict.js"
    , 0}},
    {"views.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/views.js"
    , 0}},
    {"words.js", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/words.js"
    , 0}},
    {"zh-CN.json", (const unsigned char[]){
#embed "../../Tools/ClusterPage/Assets/zh-CN.json"
    , 0}},
    {0, 0},
};

const struct hearsay_asset *hearsay_console_assets(void) { return assets; }
